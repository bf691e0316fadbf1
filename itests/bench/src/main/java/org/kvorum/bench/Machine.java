// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A short description of the machine on which the numbers were measured. */
final class Machine {

    private Machine() {}

    static String describe() {
        int cores = Runtime.getRuntime().availableProcessors();
        return cores + " cores of " + after("/proc/cpuinfo", "model name", "an unknown processor") + ", " + memory()
                + " of memory, Linux " + first("/proc/sys/kernel/osrelease", "?");
    }

    /** Returns the type of a directory's file system. A journal changes the cost of an fsync. */
    static String fileSystem(Path directory) throws IOException {
        var store = Files.getFileStore(directory);
        var device = Path.of(store.name());
        if (!store.type().equals("ext4") || !Files.exists(device)) {
            return store.type();
        }
        var task = first("/sys/fs/ext4/" + device.toRealPath().getFileName() + "/journal_task", "");
        return task.isEmpty() ? "ext4" : task.equals("<none>") ? "ext4 without a journal" : "ext4 with a journal";
    }

    private static String memory() {
        String kilobytes = after("/proc/meminfo", "MemTotal", "0 kB").replace(" kB", "");
        return Math.round(Long.parseLong(kilobytes) / 1024.0 / 1024.0) + " GB";
    }

    private static String first(String file, String otherwise) {
        try {
            return Files.readString(Path.of(file), StandardCharsets.UTF_8).trim();
        } catch (IOException unknown) {
            return otherwise;
        }
    }

    private static String after(String file, String name, String otherwise) {
        try (Stream<String> lines = Files.lines(Path.of(file), StandardCharsets.UTF_8)) {
            return lines.filter(line -> line.startsWith(name))
                    .map(line -> line.substring(line.indexOf(':') + 1).trim())
                    .findFirst()
                    .orElse(otherwise);
        } catch (IOException unknown) {
            return otherwise;
        }
    }
}
