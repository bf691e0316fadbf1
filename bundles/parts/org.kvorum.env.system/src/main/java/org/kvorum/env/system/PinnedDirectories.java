// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.kvorum.support.trust.GuardedFiles;

/**
 * Keeps directories open, so that Linux has a path for each that no rename changes. A library that opens its files by
 * name can then not be redirected. Thread-safe.
 */
final class PinnedDirectories {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final int O_PATH = 0x200000;

    /** By the identity of the directory, which no other file gets while it is open. */
    private final Map<Object, Integer> descriptors = new HashMap<>();

    /** See {@link org.kvorum.api.env.Disk#pin}. */
    synchronized Path pin(Path directory) throws IOException {
        if (!GuardedFiles.needsGuard(directory) || !"Linux".equals(System.getProperty("os.name"))) {
            return directory;
        }
        GuardedFiles.createDirectories(directory);
        var identity = GuardedFiles.identityForLibrary(directory);
        var descriptor = descriptors.get(identity);
        if (descriptor == null) {
            var libc = new Libc();
            descriptor = libc.open(directory, O_PATH);
            if (descriptor < 0 || !identity.equals(identityOf(descriptor))) {
                libc.call("close", descriptor, 0);
                throw new IOException(directory + " was replaced while it was opened");
            }
            descriptors.put(identity, descriptor);
            // Afterwards, so that the new store does not get the path of one that may still be open.
            releaseDeleted();
        }
        return pathOf(descriptor);
    }

    private void releaseDeleted() {
        for (var each = descriptors.values().iterator(); each.hasNext(); ) {
            int descriptor = each.next();
            if (isDeleted(descriptor)) {
                each.remove();
                new Libc().call("close", descriptor, 0);
            }
        }
    }

    private static boolean isDeleted(int descriptor) {
        try {
            return Files.getAttribute(pathOf(descriptor), "unix:nlink").equals(0);
        } catch (IOException unknown) {
            // NFS reports an error for a deleted directory. To keep its descriptor does no harm.
            return false;
        }
    }

    private static Object identityOf(int descriptor) throws IOException {
        return Files.readAttributes(pathOf(descriptor), BasicFileAttributes.class)
                .fileKey();
    }

    private static Path pathOf(int descriptor) {
        return DESCRIPTORS.resolve(Integer.toString(descriptor));
    }
}
