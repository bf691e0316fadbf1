// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.StoredObject;

/**
 * Lists directories in pages. A directory can only be read as a whole, so the pages that directly follow a full one are
 * taken from the same reading. The last page is always read again. Thread-safe.
 */
final class Listings {
    private static final int FULL_PAGE = 1000;
    private static final long REUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final Disk disk;
    private final PluginContext context;
    private final AtomicReference<@Nullable Rest> rest = new AtomicReference<>();

    /** The names of a directory after the last full page, and when the directory was read. */
    private record Rest(Path directory, String after, List<String> names, long readNanos) {}

    Listings(Disk disk, PluginContext context) {
        this.disk = disk;
        this.context = context;
    }

    /** See {@link org.kvorum.spi.backup.ObjectStore#list}. */
    List<StoredObject> page(Path directory, String after, int countMax) throws IOException {
        long now = context.nanoTime();
        var known = rest.getAndSet(null);
        if (known != null
                && known.directory().equals(directory)
                && known.after().equals(after)
                && now - known.readNanos() < REUSE_NANOS) {
            var page = page(known, countMax);
            if (page.size() == countMax) {
                return page;
            }
        }
        var names = disk.list(directory, after).stream()
                .filter(name -> !name.startsWith("."))
                .toList();
        return page(new Rest(directory, after, names, now), countMax);
    }

    private List<StoredObject> page(Rest from, int countMax) throws IOException {
        var names = from.names();
        var page = new ArrayList<StoredObject>();
        int at = 0;
        while (at < names.size() && page.size() < countMax) {
            var name = names.get(at++);
            // Leaves out directories, and files that were deleted meanwhile.
            disk.sizeBytes(from.directory().resolve(name)).ifPresent(size -> page.add(new StoredObject(name, size)));
        }
        if (page.size() == FULL_PAGE) {
            rest.set(new Rest(from.directory(), names.get(at - 1), names.subList(at, names.size()), from.readNanos()));
        }
        return page;
    }
}
