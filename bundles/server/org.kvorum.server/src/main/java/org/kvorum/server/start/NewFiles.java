// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.kvorum.api.env.Disk;

/** The files and directories that a start has created. They are deleted if the start is rejected. */
final class NewFiles {
    private final Disk disk;
    private final Deque<Deletion> newestFirst = new ArrayDeque<>();

    NewFiles(Disk disk) {
        this.disk = disk;
    }

    /** Deletes something that a start has created. */
    interface Deletion {
        void run() throws IOException;
    }

    /** Creates a directory and its parents where they are missing. */
    void createDirectories(Path directory) throws IOException {
        if (!disk.exists(directory)) {
            var parent = directory.getParent();
            if (parent != null) {
                createDirectories(parent);
            }
            add(() -> {
                if (disk.list(directory).isEmpty()) {
                    disk.delete(directory);
                }
            });
        }
        disk.createDirectories(directory);
    }

    /** Notes a file that did not exist before this start. */
    void file(Path file) {
        add(() -> disk.delete(file));
    }

    void add(Deletion deletion) {
        newestFirst.push(deletion);
    }

    /** Lets all files so far stay. */
    void keep() {
        newestFirst.clear();
    }

    /**
     * Deletes all files, which must be closed. Stops at the first failure, because a later file may depend on an
     * earlier one.
     */
    void delete() throws IOException {
        while (!newestFirst.isEmpty()) {
            newestFirst.pop().run();
        }
    }
}
