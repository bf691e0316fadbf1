// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.backup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A chunk of the log in the directory of a backup, as its name describes it.
 *
 * @param first the index of its first entry
 * @param last the index of its last entry
 * @param revision the revision after its last entry
 */
public record StoredChunk(Path file, long first, long last, long revision) {
    private static final Pattern NAME = Pattern.compile("(\\d+)_[^_]+_(\\d+)_(\\d+)_.*\\.log\\.zst(\\.age)?");

    /** Returns the chunks of all timelines, oldest first. The backup may be written meanwhile. */
    public static List<StoredChunk> in(Path backup) {
        var chunks = new ArrayList<StoredChunk>();
        for (var timeline : children(backup)) {
            for (var file : children(timeline.resolve("log"))) {
                var name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    chunks.add(new StoredChunk(
                            file,
                            Long.parseLong(name.group(3)),
                            Long.parseLong(name.group(1)),
                            Long.parseLong(name.group(2))));
                }
            }
        }
        return chunks;
    }

    /**
     * Returns whether the backup has a chunk with this revision or a later one, and a snapshot in the same timeline.
     */
    public static boolean reach(Path backup, long revision) {
        return in(backup).stream()
                .filter(chunk -> revision <= chunk.revision())
                .flatMap(chunk -> children(chunk.timeline().resolve("snapshots")).stream())
                .anyMatch(snapshot -> snapshot.toString().matches(".*\\.db\\.zst(\\.age)?"));
    }

    /** Returns the directory of its timeline. */
    public Path timeline() {
        return file.resolve("../..").normalize();
    }

    private static List<Path> children(Path directory) {
        var names = directory.toFile().list();
        return names == null
                ? List.of()
                : Stream.of(names).sorted().map(directory::resolve).toList();
    }
}
