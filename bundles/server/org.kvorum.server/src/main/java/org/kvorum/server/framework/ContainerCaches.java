// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.osgi.framework.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories that a clean start of the container deletes: Karaf's data directory, and the framework storage. */
final class ContainerCaches {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerCaches.class);
    private static final int LINKS_MAX = 40;

    private final List<File> caches = new ArrayList<>();

    /** Takes the directories from the framework properties. */
    ContainerCaches(Function<String, @Nullable String> properties) {
        var karafData = properties.apply("karaf.data");
        if (karafData != null) {
            caches.add(new File(karafData));
        }
        // Equinox always sets the property. Felix does not, and has a base directory for a relative path.
        var storage =
                new File(Objects.requireNonNullElse(properties.apply(Constants.FRAMEWORK_STORAGE), "felix-cache"));
        caches.add(
                storage.isAbsolute() ? storage : new File(properties.apply("felix.cache.rootdir"), storage.getPath()));
    }

    /** Logs a warning for each directory of a member that a clean start would take from it. */
    void warn(MemberSettings config) {
        warn(Setting.DATA_DIR.flag(), config.dataDirectory());
        if (!config.get(Setting.WAL_DIR).isEmpty()) {
            warn(Setting.WAL_DIR.flag(), Path.of(config.get(Setting.WAL_DIR)));
        }
    }

    private void warn(String flag, Path directory) {
        try {
            var cache = containing(directory);
            if (cache.isPresent()) {
                LOG.atWarn()
                        .addKeyValue(flag, directory.toString())
                        .addKeyValue("cache", cache.get().toString())
                        .log("the member's data is in a cache of the container, and a clean start deletes it; stop the"
                                + " member, move the directory out of the cache, and change the setting");
            }
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue(flag, directory.toString())
                    .addKeyValue("error", e)
                    .log("cannot check whether the member's data is in a cache of the container");
        }
    }

    /** Returns the cache that contains a directory, or a symbolic link on the way to it. Neither has to exist yet. */
    Optional<Path> containing(Path directory) throws IOException {
        for (var each : caches) {
            var cache = each.getCanonicalFile().toPath();
            if (real(directory).startsWith(cache) || hasLinkIn(cache, directory.toAbsolutePath(), 0)) {
                return Optional.of(cache);
            }
        }
        return Optional.empty();
    }

    private static boolean hasLinkIn(Path cache, Path path, int depth) throws IOException {
        if (LINKS_MAX < depth) {
            throw new IOException("too many levels of symbolic links: " + path);
        }
        var parent = path.getParent();
        if (parent == null) {
            return false;
        }
        return hasLinkIn(cache, parent, depth)
                || (Files.isSymbolicLink(path)
                        && !Files.notExists(path)
                        && (real(parent).startsWith(cache)
                                || hasLinkIn(cache, parent.resolve(Files.readSymbolicLink(path)), depth + 1)));
    }

    private static Path real(Path path) throws IOException {
        return path.toFile().getCanonicalFile().toPath();
    }
}
