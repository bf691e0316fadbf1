// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreView;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A snapshot of a database. Closing it also closes its cursors. */
final class RocksView implements StoreView {
    private final Database database;
    private final Consumer<RocksView> onClose;
    private final Gate gate;
    private final Snapshot snapshot;
    private final ReadOptions reading;
    private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();

    /** @param onClose called when the view does not use the database any more */
    RocksView(Database database, Consumer<RocksView> onClose) {
        this.database = database;
        this.onClose = onClose;
        this.gate = new Gate(database.directory());
        this.snapshot = database.rocks().getSnapshot();
        this.reading = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        var value = gate.pass(
                "read", () -> database.rocks().get(database.family(bucket), reading, Database.key(bucket, key)));
        return value == null ? null : Bytes.wrap(value);
    }

    @Override
    public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
        return gate.pass("read", () -> {
            var cursor = new RocksCursor(database, snapshot, bucket, from, to, cursors::remove);
            cursors.add(cursor);
            return cursor;
        });
    }

    @Override
    public void close() {
        gate.close(() -> {
            cursors.forEach(RocksCursor::close);
            reading.close();
            database.rocks().releaseSnapshot(snapshot);
            onClose.accept(this);
        });
    }
}
