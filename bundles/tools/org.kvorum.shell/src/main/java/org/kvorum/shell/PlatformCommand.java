// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.status.SubscriptionStatus;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.concurrent.Uninterruptible;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.storage.StorageEngine;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * {@code platform}: shows the engines, discovery modes and plugins, which of them a member uses, and why one cannot be
 * used. It needs no running member, because it must explain why there is none.
 */
final class PlatformCommand {
    private static final String IN_USE = "in use";
    private static final String FAILED = "failed";

    private final BundleContext context;
    private final PluginStates states;
    private final Rows rows = new Rows("kind", "name", "state", "detail");

    private PlatformCommand(BundleContext context, ServiceComponentRuntime components) {
        this.context = context;
        this.states = new PluginStates(context, components);
    }

    static Rows run(
            BundleContext context,
            ServiceComponentRuntime components,
            MemberSettings settings,
            Optional<KvorumMember> member) {
        var subcommand = new PlatformCommand(context, components);
        subcommand.framework();
        subcommand.member(settings, member);
        subcommand.plugins();
        subcommand.inactiveBundles();
        return subcommand.rows;
    }

    private void framework() {
        rows.add(
                "framework",
                "class loaders",
                "false".equals(context.getProperty("kvorum.isolated")) ? "shared" : "isolated",
                context.getBundle(0).getSymbolicName() + " "
                        + context.getBundle(0).getVersion());
    }

    private void member(MemberSettings settings, Optional<KvorumMember> member) {
        var engine = member.map(running ->
                        Uninterruptible.call(running.maintenance()::storage).engine())
                .orElseGet(() -> engineOfData(settings));
        var mode = settings.get(Setting.DISCOVERY_MODE);
        boolean hasEngine = services(context, StorageEngine.class, null).stream()
                .anyMatch(service -> engine.equals(service.getProperty(StorageEngine.NAME)));
        var cause = hasEngine
                ? "for a quorum, its discovery or a stopped bundle; or it has failed: see the log"
                : "for its engine";
        rows.add(
                "member",
                settings.get(Setting.NAME),
                member.isPresent() ? "running" : "waiting",
                member.isPresent() ? settings.get(Setting.DATA_DIR) : cause);
        choices("engine", StorageEngine.class, StorageEngine.NAME, engine);
        choices("discovery", Discovery.class, Discovery.MODE, mode);
    }

    /** After the first start, a file names the engine, and the flag no longer counts. */
    private static String engineOfData(MemberSettings settings) {
        var file = settings.ownDirectory().resolve("engine");
        try {
            return Files.exists(file)
                    ? Files.readString(file).strip().split("\\s", 2)[0]
                    : settings.get(Setting.STORAGE_ENGINE);
        } catch (IOException e) {
            throw new ShellException("cannot read " + file + ": " + e.getMessage());
        }
    }

    private <T> void choices(String kind, Class<T> port, String property, String chosen) {
        var found = new ArrayList<>(services(context, port, null));
        found.sort(Comparator.comparing(service -> String.valueOf(service.getProperty(property))));
        for (var service : found) {
            var name = String.valueOf(service.getProperty(property));
            var bundle = service.getBundle();
            if (bundle == null) {
                // it has just stopped
                continue;
            }
            var problems = states.problems(bundle);
            if (problems.isEmpty() && !canBeCreated(service)) {
                problems = "; its component cannot be created: see the log";
            }
            var state = name.equals(chosen) ? IN_USE : "available";
            rows.add(kind, name, problems.isEmpty() ? state : FAILED, PluginStates.title(bundle) + problems);
        }
        if (found.stream().noneMatch(service -> chosen.equals(service.getProperty(property)))) {
            rows.add(
                    kind,
                    chosen,
                    "missing",
                    "no active bundle provides it: start one, or add its jar to a plugin directory");
        }
    }

    private boolean canBeCreated(ServiceReference<?> service) {
        boolean created = context.getService(service) != null;
        context.ungetService(service);
        return created;
    }

    private void plugins() {
        states.list()
                .forEach(plugin ->
                        rows.add("plugin", plugin.file(), plugin.state().word(), plugin.detail()));
    }

    private void inactiveBundles() {
        for (var bundle : context.getBundles()) {
            if (String.valueOf(bundle.getSymbolicName()).startsWith("org.kvorum.")) {
                states.rejectedConfigurations(bundle)
                        .forEach((pid, reason) -> rows.add("configuration", pid, FAILED, reason));
            }
            if (String.valueOf(bundle.getSymbolicName()).startsWith("org.kvorum.")
                    && bundle.getState() != Bundle.ACTIVE
                    && bundle.getHeaders().get(Constants.FRAGMENT_HOST) == null) {
                rows.add(
                        "bundle",
                        bundle.getSymbolicName(),
                        "stopped",
                        "'start " + bundle.getBundleId() + "' starts it");
            }
        }
    }

    /** Returns the rows of the command {@code sharedconfig}. */
    static Rows subscriptions(BundleContext context) {
        return status(
                context,
                SubscriptionStatus.class,
                subscription -> subscription.items().stream()
                        .map(item -> List.of(item.prefix(), item.name(), item.state(), item.detail())),
                "prefix",
                "name",
                "state",
                "detail");
    }

    /** Returns the sorted rows of all cluster services of a type. */
    static <T> Rows status(
            BundleContext context, Class<T> type, Function<T, Stream<List<?>>> cells, String... headers) {
        var all = new ArrayList<List<?>>();
        for (var service : services(context, type, null)) {
            var instance = context.getService(service);
            if (instance != null) {
                try {
                    cells.apply(instance).forEach(all::add);
                } finally {
                    context.ungetService(service);
                }
            } else {
                var row = new ArrayList<Object>(Collections.nCopies(headers.length, ""));
                row.set(0, String.valueOf(service.getProperty(Constants.SERVICE_PID)));
                row.set(headers.length - 1, "invalid configuration; 'platform' shows why");
                all.add(row);
            }
        }
        all.sort(Comparator.comparing(Object::toString));
        var rows = new Rows(headers);
        all.forEach(row -> rows.add(row.toArray()));
        return rows;
    }

    static <T> Collection<ServiceReference<T>> services(BundleContext context, Class<T> type, @Nullable String filter) {
        try {
            return context.getServiceReferences(type, filter);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("the filters are constants", e);
        }
    }
}
