// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Adds up the sizes of files, while a server may create and delete them. */
final class DiskUsage extends SimpleFileVisitor<Path> {

    /** The sizes by file, so that a file with several hard links counts once. */
    private final Map<Object, Long> sizes = new HashMap<>();

    private DiskUsage() {}

    /** Returns the size of all files in these directories, in units of 2^20 bytes. */
    static double megabytes(List<Path> directories) throws IOException {
        DiskUsage usage = new DiskUsage();
        for (Path directory : directories) {
            Files.walkFileTree(directory, usage);
        }
        return usage.sizes.values().stream().mapToLong(Long::longValue).sum() / (double) (1 << 20);
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        if (failure instanceof NoSuchFileException) {
            return FileVisitResult.CONTINUE;
        }
        throw failure;
    }
}
