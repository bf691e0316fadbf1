// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * The commands that change bundles, in Kvorum's own shell. They replace those of Felix, which say nothing, and whose
 * {@code refresh} and {@code resolve} fail. As a converter, it lets all commands take a bundle by number or by name.
 */
final class BundleVerbs implements Converter {
    private static final long REFRESH_SECONDS = 300;

    private final BundleContext context;

    BundleVerbs(BundleContext context) {
        this.context = context;
    }

    private interface Verb {
        String run(List<String> words) throws BundleException, IOException;
    }

    private interface Change {
        void apply(Bundle bundle) throws BundleException;
    }

    void addTo(ShellSession session) {
        add(session, "start", words -> each("start", words, "started", one -> one.start(Bundle.START_TRANSIENT)));
        add(session, "stop", words -> each("stop", words, "stopped", one -> one.stop(Bundle.STOP_TRANSIENT)));
        add(session, "uninstall", words -> each("uninstall", words, "uninstalled", Bundle::uninstall));
        add(session, "install", this::install);
        add(session, "update", this::update);
        add(session, "refresh", this::refresh);
        add(session, "resolve", this::resolve);
    }

    private static void add(ShellSession session, String name, Verb verb) {
        Function command = (gogo, arguments) -> {
            var words = arguments.stream().map(String::valueOf).toList();
            return words.contains("--help") ? ShellHelp.of(name) : verb.run(words);
        };
        session.put(name, command);
        session.put("felix:" + name, command);
    }

    private String each(String verb, List<String> words, String done, Change change) throws BundleException {
        if (words.isEmpty()) {
            throw new ShellException(ShellHelp.misused(verb));
        }
        var bundles = all(words);
        for (var bundle : bundles) {
            change.apply(bundle);
        }
        return done + " " + names(bundles);
    }

    private String install(List<String> words) throws BundleException, IOException {
        if (words.size() != 1) {
            throw new ShellException(ShellHelp.misused("install"));
        }
        var url = url(words.get(0));
        var bundle = context.installBundle(url.toString(), url.toURL().openStream());
        return "installed " + bundle.getSymbolicName() + "; 'start " + bundle.getBundleId() + "' starts it";
    }

    private static URI url(String jar) {
        return jar.matches("[a-z]+:.*") ? URI.create(jar) : Path.of(jar).toUri();
    }

    private String update(List<String> words) throws BundleException, IOException {
        if (words.isEmpty() || words.size() > 2) {
            throw new ShellException(ShellHelp.misused("update"));
        }
        var bundle = named(words.get(0));
        if (words.size() == 1) {
            bundle.update();
        } else {
            requireOwnClasses(bundle);
            bundle.update(url(words.get(1)).toURL().openStream());
        }
        return "updated " + bundle.getSymbolicName() + " to " + bundle.getVersion();
    }

    /** Bundles on the launcher's class path would keep the old classes of a library, and plugins would get new ones. */
    private static void requireOwnClasses(Bundle bundle) {
        var wiring = bundle.adapt(BundleWiring.class);
        if (wiring == null) {
            return;
        }
        for (var wire : wiring.getProvidedWires(BundleRevision.PACKAGE_NAMESPACE)) {
            var user = wire.getRequirerWiring();
            if (user.getBundle().getBundleId() != bundle.getBundleId()
                    && Objects.equals(user.getClassLoader(), wiring.getClassLoader())) {
                throw new ShellException(user.getBundle().getSymbolicName() + " shares its class loader with "
                        + bundle.getSymbolicName() + ", and would keep the old classes;"
                        + " such an update needs a process that was started with --isolate-bundles");
            }
        }
    }

    private String refresh(List<String> words) {
        var bundles = words.isEmpty() ? wiring().getRemovalPendingBundles() : all(words);
        if (bundles.isEmpty()) {
            return "nothing to refresh: no bundle uses an old version of another one";
        }
        var affected = names(wiring().getDependencyClosure(bundles));
        var done = new CompletableFuture<Integer>();
        wiring().refreshBundles(bundles, event -> done.complete(event.getType()));
        Answers.of(done, REFRESH_SECONDS);
        return "refreshed " + affected;
    }

    private String resolve(List<String> words) {
        var bundles = new ArrayList<>(words.isEmpty() ? List.of(context.getBundles()) : all(words));
        if (wiring().resolveBundles(bundles)) {
            return "resolved";
        }
        bundles.removeIf(bundle -> bundle.getState() != Bundle.INSTALLED);
        throw new ShellException("cannot resolve " + names(bundles) + "; 'start BUNDLE' says what is missing");
    }

    private FrameworkWiring wiring() {
        return context.getBundle(0).adapt(FrameworkWiring.class);
    }

    private static String names(Collection<Bundle> bundles) {
        return bundles.stream().sorted().map(Bundle::getSymbolicName).collect(Collectors.joining(", "));
    }

    private List<Bundle> all(List<String> words) {
        return words.stream().map(this::named).toList();
    }

    private Bundle named(String word) {
        return find(word)
                .orElseThrow(() -> new ShellException(
                        "no single bundle has the number or the name \"" + word + "\"; 'lb -s' lists them"));
    }

    private Optional<Bundle> find(String word) {
        var found = Arrays.stream(context.getBundles())
                .filter(bundle -> word.equals(bundle.getSymbolicName()) || word.equals("" + bundle.getBundleId()))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    @Override
    public @Nullable Object convert(Class<?> type, Object word) {
        return type == Bundle.class ? find(word.toString()).orElse(null) : null;
    }

    @Override
    public @Nullable CharSequence format(Object target, int level, Converter others) {
        return null;
    }
}
