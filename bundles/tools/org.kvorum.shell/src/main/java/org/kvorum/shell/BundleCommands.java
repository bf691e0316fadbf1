// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.jar.JarInputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that change bundles, in Kvorum's own shell. They replace those of Felix, which print nothing, and whose
 * {@code refresh} and {@code resolve} fail. As a converter, it lets all commands take a bundle by number or by name.
 */
final class BundleCommands implements Converter {
    private static final long REFRESH_SECONDS = 300;

    private static final Logger LOG = LoggerFactory.getLogger(BundleCommands.class);

    /** The bundles whose services the shell needs. */
    private static final Set<String> NEEDED = Set.of(
            "org.apache.felix.scr",
            "org.apache.felix.configadmin",
            "org.apache.felix.gogo.runtime",
            "org.kvorum.config",
            "org.kvorum.configadmin",
            "org.kvorum.env.system",
            "org.kvorum.shell");

    private final BundleContext context;

    BundleCommands(BundleContext context) {
        this.context = context;
    }

    private interface Subcommand {
        String run(List<String> words) throws BundleException, IOException;
    }

    private interface Change {
        void apply(Bundle bundle) throws BundleException;
    }

    void addTo(ShellSession session) {
        add(session, "start", words -> each("start", words, "started", one -> one.start(Bundle.START_TRANSIENT)));
        add(session, "stop", words -> each("stop", words, "stopped", BundleCommands::stop));
        add(session, "uninstall", words -> each("uninstall", words, "uninstalled", BundleCommands::uninstall));
        add(session, "install", this::install);
        add(session, "update", this::update);
        add(session, "refresh", this::refresh);
        add(session, "resolve", this::resolve);
    }

    private static void add(ShellSession session, String name, Subcommand subcommand) {
        Function command = (gogo, arguments) -> {
            var words = arguments.stream().map(String::valueOf).toList();
            if (words.contains("--help")) {
                return ShellHelp.of(name);
            }
            var result = subcommand.run(words);
            LOG.atInfo().addKeyValue("result", result).log("a shell command changed bundles");
            return result;
        };
        session.put(name, command);
        session.put("felix:" + name, command);
    }

    private String each(String subcommand, List<String> words, String done, Change change) throws BundleException {
        if (words.isEmpty()) {
            throw new ShellException(ShellHelp.misused(subcommand));
        }
        var bundles = all(words);
        for (var bundle : bundles) {
            change.apply(bundle);
        }
        return done + " " + names(bundles);
    }

    private static void stop(Bundle bundle) throws BundleException {
        requireUnneeded(bundle);
        bundle.stop(Bundle.STOP_TRANSIENT);
    }

    private static void uninstall(Bundle bundle) throws BundleException {
        requireUnneeded(bundle);
        var users = users(bundle).map(BundleWiring::getBundle).distinct().toList();
        if (!users.isEmpty()) {
            throw new ShellException("the packages of " + bundle.getSymbolicName() + " are in use by " + names(users));
        }
        bundle.uninstall();
    }

    private static void requireUnneeded(Bundle bundle) {
        if (NEEDED.contains(String.valueOf(bundle.getSymbolicName()))) {
            throw new ShellException(
                    "the shell depends on " + bundle.getSymbolicName() + ", so it could not be started again");
        }
    }

    /** Returns the other bundles that import packages of a bundle. */
    private static Stream<BundleWiring> users(Bundle bundle) {
        return Stream.ofNullable(bundle.adapt(BundleWiring.class))
                .flatMap(wiring -> wiring.getProvidedWires(BundleRevision.PACKAGE_NAMESPACE).stream())
                .map(BundleWire::getRequirerWiring)
                .filter(user -> user.getBundle().getBundleId() != bundle.getBundleId());
    }

    private String install(List<String> words) throws BundleException, IOException {
        if (words.size() != 1) {
            throw new ShellException(ShellHelp.misused("install"));
        }
        var url = url(words.get(0));
        var bundle = context.installBundle(url.toString(), open(url, null));
        return "installed " + bundle.getSymbolicName() + "; 'start " + bundle.getBundleId() + "' starts it";
    }

    /**
     * Reads a jar and checks it, because a failed update would leave the bundle stopped or replaced by another one.
     *
     * @param wanted its symbolic name; {@code null} for any
     */
    private static InputStream open(URI url, @Nullable String wanted) throws IOException {
        byte[] content;
        try (var in = url.toURL().openStream()) {
            content = in.readAllBytes();
        }
        try (var jar = new JarInputStream(new ByteArrayInputStream(content))) {
            var manifest = jar.getManifest();
            var header = manifest == null ? null : manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME);
            if (header == null) {
                throw new ShellException(
                        url
                                + " is not a bundle: expected a jar whose first entry is a manifest with a Bundle-SymbolicName");
            }
            var name = header.split(";", 2)[0].strip();
            if (wanted != null && !wanted.equals(name)) {
                throw new ShellException(url + " is the bundle " + name + ", not " + wanted + "; 'install' adds it");
            }
        }
        return new ByteArrayInputStream(content);
    }

    private static URI url(String jar) {
        return jar.matches("[a-z]+:.*") ? URI.create(jar) : Path.of(jar).toUri();
    }

    private String update(List<String> words) throws BundleException, IOException {
        if (words.isEmpty() || words.size() > 2) {
            throw new ShellException(ShellHelp.misused("update"));
        }
        var bundle = named(words.get(0));
        requireOwnClasses(bundle);
        if (words.size() == 1) {
            bundle.update();
        } else {
            bundle.update(open(url(words.get(1)), bundle.getSymbolicName()));
        }
        return "updated " + bundle.getSymbolicName() + " to " + bundle.getVersion();
    }

    /** Bundles on the launcher's class path would keep the old classes of a library, and plugins would get new ones. */
    private static void requireOwnClasses(Bundle bundle) {
        var wiring = bundle.adapt(BundleWiring.class);
        users(bundle)
                .filter(user -> Objects.equals(user.getClassLoader(), wiring.getClassLoader()))
                .findFirst()
                .ifPresent(user -> {
                    throw new ShellException(user.getBundle().getSymbolicName() + " shares its class loader with "
                            + bundle.getSymbolicName() + ", and would keep the old classes;"
                            + " such an update needs a process that was started with --isolate-bundles");
                });
    }

    private String refresh(List<String> words) {
        var bundles = words.isEmpty() ? wiring().getRemovalPendingBundles() : all(words);
        if (bundles.isEmpty()) {
            return "nothing to refresh: no bundle uses an old version of another one";
        }
        var affected = names(wiring().getDependencyClosure(bundles));
        var done = new CompletableFuture<Integer>();
        wiring().refreshBundles(bundles, event -> done.complete(event.getType()));
        BlockingCalls.of(done, REFRESH_SECONDS);
        return "refreshed " + affected;
    }

    private String resolve(List<String> words) {
        var bundles = new ArrayList<>(words.isEmpty() ? List.of(context.getBundles()) : all(words));
        if (wiring().resolveBundles(bundles)) {
            return "resolved";
        }
        bundles.removeIf(bundle -> bundle.getState() != Bundle.INSTALLED);
        throw new ShellException("cannot resolve " + names(bundles) + "; 'start BUNDLE' shows what is missing");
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
        var bundle = find(word)
                .orElseThrow(() ->
                        new ShellException("no unique bundle has the ID or name \"" + word + "\"; 'lb -s' lists them"));
        if (bundle.getBundleId() == 0) {
            throw new ShellException("bundle 0 is the OSGi framework itself; stop or restart the process instead");
        }
        return bundle;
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
