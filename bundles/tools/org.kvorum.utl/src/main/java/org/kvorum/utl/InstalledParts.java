// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.kvorum.api.assembly.PartMissingException;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.telemetry.Metrics;

/**
 * The parts on the class path, and those of plugins. They are loaded when they are first needed, and stay until the
 * process exits. Thread-safe.
 */
final class InstalledParts implements PartSource {
    private final List<Path> plugins = new ArrayList<>();
    private final ClassLoader loader;
    private final Map<Class<?>, List<?>> found = new HashMap<>(Map.of(Metrics.class, List.of(Metrics.none())));

    /** @param directories have the jars of plugins; they need not exist */
    InstalledParts(List<Path> directories) throws IOException {
        for (var directory : directories) {
            if (Files.isDirectory(directory)) {
                try (var files = Files.list(directory)) {
                    files.filter(file -> file.toString().endsWith(".jar"))
                            .sorted()
                            .forEach(plugins::add);
                }
            }
        }
        var urls = new ArrayList<URL>();
        for (var plugin : plugins) {
            urls.add(plugin.toUri().toURL());
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), InstalledParts.class.getClassLoader());
    }

    @Override
    public <T> T part(Class<T> port) {
        return parts(port).stream()
                .findFirst()
                .orElseThrow(() ->
                        new PartMissingException("no implementation of " + port.getName() + " is on the class path"));
    }

    @Override
    public synchronized <T> List<T> parts(Class<T> port) {
        return found.computeIfAbsent(port, this::load).stream().map(port::cast).toList();
    }

    private List<Object> load(Class<?> port) {
        var byClass = new LinkedHashMap<String, Object>();
        for (var part : ServiceLoader.load(port, loader)) {
            byClass.put(part.getClass().getName(), part);
        }
        for (var plugin : plugins) {
            for (var name : PluginComponents.providing(port, plugin)) {
                byClass.computeIfAbsent(name, absent -> create(name, plugin));
            }
        }
        return List.copyOf(byClass.values());
    }

    private Object create(String name, Path plugin) {
        try {
            return loader.loadClass(name).getConstructor().newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new UncheckedIOException(
                    new IOException("cannot create " + name + " of the plugin " + plugin + ": " + e, e));
        }
    }
}
