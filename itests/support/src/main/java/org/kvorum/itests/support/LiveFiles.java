// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists files that a running process may rename or delete. {@link Files#walk} fails if that happens. */
public final class LiveFiles {
    private LiveFiles() {}

    /** Returns the regular files in a directory and its subdirectories, in any order. The directories must remain. */
    public static List<Path> below(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                if (Files.isDirectory(entry)) {
                    files.addAll(below(entry));
                } else if (Files.isRegularFile(entry)) {
                    files.add(entry);
                }
            }
        }
        return files;
    }
}
