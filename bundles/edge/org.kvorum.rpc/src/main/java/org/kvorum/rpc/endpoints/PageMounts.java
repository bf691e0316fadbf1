// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.endpoints;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.kvorum.spi.web.WebPages;

/** The pages of other bundles. They can be added and removed while clients are served. Thread-safe. */
public final class PageMounts {
    private final List<Mount> mounts = new CopyOnWriteArrayList<>();

    /** Pages, and the path below which they are. */
    record Mount(String path, WebPages pages) {
        boolean serves(String requested) {
            return requested.equals(path) || requested.startsWith(path + "/");
        }
    }

    /** Creates an object without pages. */
    public PageMounts() {}

    /** Adds pages below a path. */
    public void mount(String path, WebPages pages) {
        mounts.add(new Mount(path, pages));
    }

    /** Removes pages. */
    public void unmount(WebPages pages) {
        mounts.removeIf(mount -> mount.pages().equals(pages));
    }

    /**
     * Returns the pages for a path, those with the longest path if there are several; {@code null} if there are none.
     */
    @Nullable
    Mount find(String path) {
        return mounts.stream()
                .filter(mount -> mount.serves(path))
                .max(Comparator.comparingInt(mount -> mount.path().length()))
                .orElse(null);
    }
}
