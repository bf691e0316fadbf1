// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/** Objects as files. A new one is written under a hidden name, and renamed when it is whole. */
final class PlainObjects implements ObjectStore {
    private final Path root;
    private volatile boolean closed;

    PlainObjects(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        var directory = Files.createDirectories(path(name).resolve("..").normalize());
        var draft = Files.createTempFile(directory, ".", "");
        try {
            try (var out = Files.newOutputStream(draft)) {
                content.writeTo(out);
            }
            sync(draft);
            Files.move(draft, path(name), StandardCopyOption.ATOMIC_MOVE);
            for (var above = directory; above != null && above.startsWith(root); above = above.getParent()) {
                sync(above);
            }
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        return Files.newInputStream(path(name));
    }

    @Override
    public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
        try (var files = Files.list(path(directory))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> new StoredObject(
                            file.getFileName().toString(), file.toFile().length()))
                    .filter(object ->
                            !object.name().startsWith(".") && object.name().compareTo(after) > 0)
                    .sorted(Comparator.comparing(StoredObject::name))
                    .limit(countMax)
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        try (var files = Files.list(path(parent))) {
            return files.filter(Files::isDirectory)
                    .map(directory -> directory.getFileName().toString())
                    .toList();
        } catch (NoSuchFileException e) {
            if (parent.isEmpty()) {
                throw e;
            }
            return List.of();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path(name));
    }

    @Override
    public void close() {
        closed = true;
    }

    private Path path(String name) throws IOException {
        if (closed) {
            throw new IOException(root + " is closed");
        }
        return root.resolve(name);
    }
}
