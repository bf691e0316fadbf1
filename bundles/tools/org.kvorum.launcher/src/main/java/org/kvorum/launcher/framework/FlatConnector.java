// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.connect.ConnectContent;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;

/**
 * Connects the distribution's bundles to the class path. They are still bundles with wires, services and a life cycle,
 * but the executable's class loader loads their classes. This allows the JDK to store them in its AOT cache, which
 * halves the start time. Other bundles, such as plugins, are loaded by the framework as usual and wired to these.
 *
 * <p>When a bundle is updated, from a stream or because its jar was replaced, it leaves the class path: the framework
 * loads it from the new jar and wires it to the others. The other bundles share one class loader with the old jar, so
 * they do not see the new version of packages that they import. An update of a library or of the API therefore takes
 * effect only after a restart.
 */
final class FlatConnector implements ModuleConnector {
    private static final String SCHEME = "kvorum:";

    private final Map<String, JarState> jars = new LinkedHashMap<>();
    private final Set<String> connected = ConcurrentHashMap.newKeySet();
    private final HeaderIndex index;

    /** Connects the bundles in the index, and records the state of their files for comparison. */
    FlatConnector(List<Path> bundles, HeaderIndex index) throws IOException {
        this.index = index;
        for (var jar : bundles) {
            if (index.contains(jar.getFileName().toString())) {
                jars.put(SCHEME + jar.getFileName(), JarState.of(jar));
            }
        }
    }

    /** Returns the install location of a jar: on the class path, or the jar itself if it was added later. */
    String location(Path jar) {
        var location = SCHEME + jar.getFileName();
        return jars.containsKey(location) ? location : reference(jar);
    }

    /** Returns the location of a jar that the framework loads in place. */
    static String reference(Path jar) {
        return "reference:" + jar.toUri();
    }

    @Override
    public void initialize(File storage, Map<String, String> configuration) {}

    @Override
    public Optional<ConnectModule> connect(String location) {
        return Optional.ofNullable(jars.get(location)).map(jar -> {
            // The first connection is no update, even if an upgrade has replaced the jar since the start.
            var content = content(jar, !connected.add(location));
            return () -> content;
        });
    }

    private FlatContent content(JarState jar, boolean update) {
        if (update && jar.hasChanged()) {
            try {
                return new FlatContent(HeaderIndex.open(jar.path()), Optional.empty(), Optional.empty());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        var headers = index.headers(jar.path().getFileName().toString());
        return new FlatContent(
                jar.file(), Optional.of(headers), Optional.ofNullable(FlatConnector.class.getClassLoader()));
    }

    @Override
    public Optional<BundleActivator> newBundleActivator() {
        return Optional.empty();
    }

    /**
     * A jar at the start of the executable. It is opened at once, because an upgrade may delete it at any time. The JDK
     * shares the descriptor with the class path.
     */
    private record JarState(Path path, JarFile file, FileTime time, long size) {
        static JarState of(Path path) throws IOException {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new JarState(path, HeaderIndex.open(path), attributes.lastModifiedTime(), attributes.size());
        }

        /**
         * Returns whether the file was replaced. A deleted file counts as unchanged, because the class path still has
         * it open.
         */
        boolean hasChanged() {
            try {
                var now = Files.readAttributes(path, BasicFileAttributes.class);
                return now.size() != size || !now.lastModifiedTime().equals(time);
            } catch (IOException e) {
                return false;
            }
        }
    }

    /**
     * The content of a jar whose classes are on the class path; without a class loader and headers, the framework loads
     * them from the jar.
     */
    private static final class FlatContent implements ConnectContent {
        private final JarFile jar;
        private final Optional<Map<String, String>> headers;
        private final Optional<ClassLoader> loader;

        FlatContent(JarFile jar, Optional<Map<String, String>> headers, Optional<ClassLoader> loader) {
            this.jar = jar;
            this.headers = headers;
            this.loader = loader;
        }

        @Override
        public void open() {}

        @Override
        public void close() {}

        @Override
        public Optional<Map<String, String>> getHeaders() {
            return headers;
        }

        @Override
        public Iterable<String> getEntries() {
            return jar.stream().map(ZipEntry::getName).toList();
        }

        @Override
        public Optional<ConnectEntry> getEntry(String name) {
            return Optional.ofNullable(jar.getEntry(name)).map(entry -> new FlatEntry(jar, entry));
        }

        @Override
        public Optional<ClassLoader> getClassLoader() {
            return loader;
        }
    }

    private record FlatEntry(JarFile jar, ZipEntry entry) implements ConnectContent.ConnectEntry {
        @Override
        public String getName() {
            return entry.getName();
        }

        @Override
        public long getContentLength() {
            return entry.getSize();
        }

        @Override
        public long getLastModified() {
            return entry.getTime();
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return jar.getInputStream(entry);
        }
    }
}
