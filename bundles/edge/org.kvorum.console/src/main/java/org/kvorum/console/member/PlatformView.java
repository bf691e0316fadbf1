// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.api.member.StorageState;
import org.kvorum.text.Json;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Shows the runtime, the bundles, the plugins and the storage engines of a member. */
public final class PlatformView {
    /** The property in which Kvorum's launcher names the jars for operators, with slashes between them. */
    private static final String PLATFORM_JARS = "kvorum.platform";

    private PlatformView() {}

    /** Returns all of it. May wait for the framework. */
    public static Json of(BundleContext context, List<InstalledPlugins.Plugin> plugins, StorageState storage) {
        var platformJars = Stream.ofNullable(context.getProperty(PLATFORM_JARS))
                .flatMap(names -> Stream.of(names.split("/", -1)))
                .toList();
        var bundles = new ArrayList<Object>();
        for (var bundle : context.getBundles()) {
            bundles.add(bundle(bundle, kind(bundle, plugins, platformJars)));
        }
        var files = plugins.stream().map(plugin -> plugin(plugin)).toList();
        var framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
        return new Json()
                .put("java", Runtime.version().toString())
                .put("framework", framework.getSymbolicName() + " " + framework.getVersion())
                .put("bundles", bundles)
                .put("plugins", files)
                .put("storage", storage(storage));
    }

    private static String kind(Bundle bundle, List<InstalledPlugins.Plugin> plugins, List<String> platformJars) {
        var id = OptionalLong.of(bundle.getBundleId());
        if (plugins.stream().anyMatch(plugin -> plugin.bundleId().equals(id))) {
            return "plugin";
        }
        if (!String.valueOf(bundle.getSymbolicName()).startsWith("org.kvorum.")) {
            return "library";
        }
        return platformJars.contains(bundle.getLocation().replaceFirst(".*[/:]", "")) ? "platform" : "member";
    }

    private static Json bundle(Bundle bundle, String kind) {
        var headers = bundle.getHeaders();
        return new Json()
                .put("id", bundle.getBundleId())
                .put("name", String.valueOf(bundle.getSymbolicName()))
                .put("version", bundle.getVersion().toString())
                .put("state", state(bundle.getState()))
                .put("kind", kind)
                .put("description", Objects.requireNonNullElse(headers.get(Constants.BUNDLE_DESCRIPTION), ""))
                // A fragment is never active.
                .put("fragment", headers.get(Constants.FRAGMENT_HOST) != null);
    }

    private static String state(int state) {
        return switch (state) {
            case Bundle.INSTALLED -> "installed";
            case Bundle.RESOLVED -> "resolved";
            case Bundle.STARTING -> "starting";
            case Bundle.ACTIVE -> "active";
            case Bundle.STOPPING -> "stopping";
            default -> "uninstalled";
        };
    }

    private static Json plugin(InstalledPlugins.Plugin plugin) {
        var shown = new Json()
                .put("file", plugin.file())
                .put("state", plugin.state().word());
        if (plugin.state() == InstalledPlugins.State.FAILED || plugin.state() == InstalledPlugins.State.OUTDATED) {
            shown.put("problem", plugin.detail());
        }
        return shown;
    }

    static Json storage(StorageState storage) {
        var progress = storage.progress()
                .map(running -> new Json()
                        .put("target", running.target())
                        .put("recordsCopied", running.recordsCopied())
                        .put("fraction", running.fraction()));
        return new Json()
                .put("engine", storage.engine())
                .put("engines", storage.engines())
                .put("durable", storage.durable())
                .put("diskBytes", storage.diskBytes())
                .put("sizeBytes", storage.sizeBytes())
                .put("sizeInUseBytes", storage.sizeInUseBytes())
                .put("progress", progress);
    }
}
