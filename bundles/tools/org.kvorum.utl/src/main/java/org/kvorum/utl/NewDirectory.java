// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.PortableFiles;

/** The data directory of a restore. Unless it is kept, all directories that did not exist before are deleted again. */
final class NewDirectory implements Closeable {
    private final List<Path> made = new ArrayList<>();
    private final Path directory;

    /**
     * Creates the directory.
     *
     * @throws IOException as etcdutl does, if it is not empty, or if the directory of the log exists
     */
    NewDirectory(MemberSettings member) throws IOException {
        directory = member.dataDirectory();
        boolean isNew = Files.notExists(directory);
        if (!isNew && !isEmpty(directory)) {
            throw new IOException(
                    "data-dir " + GoQuote.quote(directory.toString()) + " not empty or could not be read");
        }
        var log = member.get(Setting.WAL_DIR);
        if (!log.isEmpty()) {
            if (!Files.notExists(Path.of(log))) {
                throw new IOException("wal-dir " + GoQuote.quote(log) + " exists");
            }
            made.add(Path.of(log));
        }
        made.addAll(isNew ? List.of(directory) : List.of(memberDirectory(), database()));
        Files.createDirectories(memberDirectory(), PortableFiles.privateDirectory(directory));
    }

    private static boolean isEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    private Path memberDirectory() {
        return directory.resolve("member");
    }

    /** Returns the path for the database until it is restored. */
    Path database() {
        return directory.resolve(OfflineTools.RESTORING);
    }

    void keep() {
        made.clear();
    }

    @Override
    public void close() throws IOException {
        for (var dir : made) {
            if (!Files.notExists(dir)) {
                try (var files = Files.walk(dir)) {
                    for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }
}
