// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.kvorum.text.FileFailure;
import org.kvorum.text.TextFiles;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes configuration files to File Install before its next poll, because a file may arrive together with its plugin.
 * Not thread-safe.
 */
final class ConfigurationFiles {
    /** The factory of the configurations for members. */
    static final String MEMBER_FACTORY = "org.kvorum.member";

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFiles.class);

    /** The packages of the services that this class calls. All bundles must load them from the class path. */
    static final String SHARED_PACKAGES = "org.osgi.service.cm,org.apache.felix.fileinstall";

    /** The class name as text, because a distribution may lack the platform. */
    private static final String INSTALLER = "org.apache.felix.fileinstall.ArtifactInstaller";

    private static final String FILE = "felix.fileinstall.filename";

    private final Path directory;
    private final String pattern;
    private Map<File, String> stamps = Map.of();
    private Map<File, String> listed = Map.of();
    private final Map<File, String> checked = new HashMap<>();
    private boolean unreadable;

    ConfigurationFiles(Path directory, String pattern) {
        this.directory = directory;
        this.pattern = pattern;
    }

    /** Lists the directory, and returns whether its files are known. */
    boolean list() {
        var found = new TreeMap<File, String>();
        var reading = directory;
        try (var files = Files.newDirectoryStream(directory.toRealPath())) {
            for (var path : files) {
                var file = path.toFile();
                if (file.getName().matches(pattern)) {
                    found.put(file, file.lastModified() + "/" + file.length());
                    reading = path;
                    requireValid(path);
                    if (!Objects.equals(found.get(file), checked.put(file, found.get(file)))) {
                        warnIfMisread(path);
                    }
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            if (!unreadable) {
                LOG.atWarn()
                        .addKeyValue("path", reading)
                        .addKeyValue("reason", FileFailure.reason(e))
                        .log("cannot read the configuration files; no plugin is started, updated or removed until"
                                + " that is corrected");
            }
            unreadable = true;
            return false;
        }
        unreadable = false;
        listed = found;
        return true;
    }

    /** Returns whether the directory has a file for a configuration of this factory. */
    boolean hasFileOf(String factoryPid) {
        var names = directory.toFile().list();
        return names != null && Stream.of(names).anyMatch(name -> name.startsWith(factoryPid) && name.matches(pattern));
    }

    /** Without its file, a singleton would start as an ordinary component. */
    private static void requireValid(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            new Properties().load(in);
        } catch (NoSuchFileException e) {
            LOG.atDebug().addKeyValue("file", file).log("a configuration file was deleted meanwhile");
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage() + " Write a backslash twice.", e);
        }
    }

    private static void warnIfMisread(Path file) {
        try {
            requireClean(file.toString(), Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            LOG.atDebug().addKeyValue("file", file).log("a configuration file was deleted meanwhile");
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log("a configuration file may be misread");
        }
    }

    /** File Install passes on what editors add. Only the bundle for the files of members removes it. */
    static void requireClean(String file, byte[] content) throws IOException {
        var lines = TextFiles.decode(file, content).lines().toList();
        if (Path.of(file).getFileName().toString().startsWith(MEMBER_FACTORY)) {
            return;
        }
        if (content.length > 2 && content[0] == (byte) 0xEF && content[1] == (byte) 0xBB) {
            throw new IOException(
                    file + ": line 1 begins with a byte order mark, which becomes a part of the first key");
        }
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).matches("\\s*+[^#!].*[ \\t]")) {
                throw new IOException(
                        file + ": line " + (i + 1) + " ends with a space, which becomes a part of its value");
            }
        }
    }

    /**
     * Returns the files of the last {@link #list} that are new or modified since the last call, under the paths that
     * File Install uses.
     */
    List<File> changed() {
        var before = stamps;
        stamps = listed;
        return stamps.entrySet().stream()
                .filter(each -> !each.getValue().equals(before.get(each.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Deletes the stored configurations whose files are gone. File Install misses a deletion before its start. An empty
     * directory may be a mount point, so it proves no deletion.
     */
    void deleteObsolete(BundleContext context) {
        try {
            var found = context.getServiceReference(ConfigurationAdmin.class);
            if (found == null || !Files.isDirectory(directory)) {
                return;
            }
            var stored = context.getService(found).listConfigurations("(" + FILE + "=file:*)");
            for (var each : Objects.requireNonNullElse(stored, new Configuration[0])) {
                var file =
                        Path.of(URI.create(String.valueOf(each.getProperties().get(FILE))));
                // The file may belong to another watcher, or the directory may have moved.
                boolean gone = Files.isDirectory(file.resolveSibling("."))
                        && Files.notExists(file, LinkOption.NOFOLLOW_LINKS)
                        && Files.notExists(directory.resolve(file.getFileName()), LinkOption.NOFOLLOW_LINKS);
                if (gone && hasEntries(file.resolveSibling(".")) && hasEntries(directory)) {
                    each.delete();
                    LOG.atInfo().addKeyValue("file", file).log("deleted the configuration of a deleted file");
                } else if (gone) {
                    LOG.atWarn()
                            .addKeyValue("file", file)
                            .log("keeping the configuration of a missing file, because its directory is empty or"
                                    + " unreadable; mount it, or create any file in it and restart the process");
                }
            }
        } catch (InvalidSyntaxException | IOException | RuntimeException e) {
            LOG.atWarn()
                    .addKeyValue("error", e)
                    .log("cannot check the stored configurations; those of deleted files stay in effect");
        }
    }

    private static boolean hasEntries(Path directory) {
        var names = directory.toFile().list();
        return names != null && names.length > 0;
    }

    /** Returns when Configuration Admin has the contents of the files. An equal configuration is not updated. */
    static void apply(List<File> files, BundleContext context) {
        for (var file : files) {
            try {
                var found = context.getAllServiceReferences(INSTALLER, "(objectClass=*.ConfigurationListener)");
                if (found != null) {
                    ((ArtifactInstaller) context.getService(found[0])).update(file);
                    context.ungetService(found[0]);
                }
            } catch (Exception e) {
                LOG.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("error", e)
                        .log("cannot apply a configuration file; plugins start without it");
            }
        }
    }
}
