// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/** Opens a store at its first use, because the SDK loads two thousand classes. Thread-safe. */
final class LazyStore implements ObjectStore {
    private final String place;
    private final Opener opener;
    private volatile @Nullable ObjectStore store;
    private volatile boolean closed;

    /** Opens the real store. */
    interface Opener {
        ObjectStore open() throws IOException;
    }

    LazyStore(String place, Opener opener) {
        this.place = place;
        this.opener = opener;
    }

    private synchronized ObjectStore store() throws IOException {
        var open = store;
        if (open == null && !closed) {
            open = opener.open();
            store = open;
        }
        // Read after `store` is set: either close() sees the store, or we see its flag.
        if (open == null || closed) {
            close();
            throw new IOException("the backup target " + place + " is closed");
        }
        return open;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        store().put(name, content);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return store().get(name);
    }

    @Override
    public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
        return store().list(directory, after, countMax);
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        return store().directories(parent);
    }

    @Override
    public void delete(String name) throws IOException {
        store().delete(name);
    }

    @Override
    public void close() {
        closed = true;
        var open = store;
        if (open != null) {
            open.close();
        }
    }
}
