// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes configuration files to File Install before its next poll, because a file may arrive together with its plugin.
 * Not thread-safe.
 */
final class ConfigurationFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFiles.class);

    /** The class name as text, because the launcher and the bundles may load the class twice. */
    private static final String INSTALLER = "org.apache.felix.fileinstall.ArtifactInstaller";

    private final Path directory;
    private final String pattern;
    private Map<File, String> stamps = Map.of();

    ConfigurationFiles(Path directory, String pattern) {
        this.directory = directory;
        this.pattern = pattern;
    }

    /** Returns the files that are new or modified since the last call, under the paths that File Install uses. */
    List<File> changed() {
        var before = stamps;
        stamps = new TreeMap<>();
        try (var files = Files.newDirectoryStream(directory.toRealPath())) {
            for (var path : files) {
                var file = path.toFile();
                if (file.getName().matches(pattern)) {
                    stamps.put(file, file.lastModified() + "/" + file.length());
                }
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to list the configuration files");
        }
        return stamps.entrySet().stream()
                .filter(each -> !each.getValue().equals(before.get(each.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns when Configuration Admin has the contents of the files. An equal configuration is not updated. */
    static void apply(List<File> files, BundleContext context) {
        for (var file : files) {
            try {
                var found = context.getAllServiceReferences(INSTALLER, "(objectClass=*.ConfigurationListener)");
                if (found != null) {
                    found[0].getBundle()
                            .loadClass(INSTALLER)
                            .getMethod("update", File.class)
                            .invoke(context.getService(found[0]), file);
                    context.ungetService(found[0]);
                }
            } catch (InvalidSyntaxException | ReflectiveOperationException e) {
                LOG.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue(
                                "error",
                                Objects.requireNonNullElse(e.getCause(), e).toString())
                        .log("cannot apply a configuration file; plugins start without it");
            }
        }
    }
}
