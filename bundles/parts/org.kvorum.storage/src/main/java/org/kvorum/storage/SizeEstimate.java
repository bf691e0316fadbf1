// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BucketSize;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/**
 * Estimates the size that etcd's database file would have, for quota and status. Each bucket is counted as full pages
 * of records; buckets below a quarter of a page share the root page. Allocated pages are counted until the next
 * defragmentation.
 *
 * <p>The counters are stored in a bucket of their own, in the same batch as the records, together with the consistent
 * index. Other software, such as etcd, changes the records and this index, but not the counters. So counters with
 * another index than that of the store are obsolete. Protected by the engine lock.
 */
final class SizeEstimate {
    static final Bucket BUCKET = Bucket.LOCAL;
    static final long ELEMENT_HEADER = 16;

    /** Two meta pages, one page for the list of free pages, and one for the old version of a copied page. */
    private static final long FIXED_PAGES = 4;

    /** Follows the consistent index if the counters are {@link #exact}. */
    private static final Bytes EXACT = Bytes.of((byte) 1);

    /** The key of the number of allocated pages and the consistent index; no bucket has this name. */
    private static final Bytes ALLOCATED = Bytes.of((byte) 0);

    /** The key of the {@link Backend#stamp}. */
    static final Bytes STAMP = Bytes.of((byte) 1);

    private final Map<Bucket, Account> accounts = new HashMap<>();
    private final Set<Account> changed = new HashSet<>();
    private Sizes sizes = new Sizes(0, 0, 0);
    private long index;

    /** Whether the counters were counted from the records, and no other software has written since. */
    private boolean exact;

    private Bytes foundStamp = Bytes.EMPTY;
    private OptionalLong uncheckedKeys = OptionalLong.empty();

    /** Whether the store has a stamp that the next batch must delete, because it is no longer valid. */
    private boolean stampIsStale;

    /** The total size of a bucket's records. */
    private static final class Account {
        private final Bucket bucket;
        private long bytes;
        private @Nullable Bytes lastKey;

        Account(Bucket bucket) {
            this.bucket = bucket;
        }

        /** Returns whether the key is above all existing keys, so that no old record has to be looked up. */
        boolean isBeyond(Bytes key) {
            return lastKey == null || lastKey.compareTo(key) < 0;
        }
    }

    private SizeEstimate() {}

    /**
     * Reads the counters, or counts all records. A store that no other software writes is counted unless it is
     * {@linkplain DatabaseStore#isComplete complete}, and must agree with its counters: checksums alone do not show
     * that records or whole buckets are missing.
     *
     * @param view the present state of the store
     * @throws CorruptStoreException if the records contradict the counters
     */
    static SizeEstimate open(DatabaseStore store, StoreView view) {
        var accounts = new SizeEstimate();
        // etcd may have written to such a store
        boolean shared = store.databaseSize().isPresent();
        accounts.index = AppliedPosition.read(view).index();
        var stored = Objects.requireNonNullElse(view.get(BUCKET, ALLOCATED), Bytes.EMPTY);
        boolean current = stored.length() >= 2 * Long.BYTES && stored.longAt(Long.BYTES) == accounts.index;
        boolean marked = stored.length() > 2 * Long.BYTES;
        boolean binding = marked && !shared;
        if (binding && !current) {
            throw new CorruptStoreException("the store has the consistent index " + accounts.index + ", but "
                    + stored.longAt(Long.BYTES) + " was written last");
        }
        if (current) {
            // The file is smaller than the allocated pages if etcdutl defrag has removed the free ones.
            accounts.sizes = new Sizes(0, 0, Math.min(stored.longAt(0), store.diskBytes() / Sizes.PAGE));
            accounts.load(view);
        }
        boolean counted = !current || !(shared || store.isComplete());
        var stamp = view.get(BUCKET, STAMP);
        if (counted && binding && stamp != null) {
            // The index is built from a hint of this many records, or from all records, which the engine then counts.
            var count = store.recordCount(Bucket.KEY);
            accounts.uncheckedKeys = count.orElse(0) > 0 ? count : OptionalLong.empty();
        }
        if (counted) {
            for (var bucket : Bucket.all()) {
                if (bucket.equals(Bucket.KEY) && accounts.uncheckedKeys.isPresent()) {
                    continue;
                }
                var known = bucket.equals(Bucket.KEY) ? store.keysSize() : Optional.<BucketSize>empty();
                accounts.count(bucket, known.orElseGet(() -> measure(bucket, view)), view, binding);
            }
        }
        accounts.exact = binding || counted || (marked && store.isComplete());
        if (stamp != null) {
            accounts.stampIsStale = !current || !(binding || store.isComplete());
            accounts.foundStamp = accounts.stampIsStale ? Bytes.EMPTY : stamp.compact();
        }
        accounts.update();
        return accounts;
    }

    /** Returns the stamp that the store had when it was opened; empty if there was none that is valid. */
    Bytes foundStamp() {
        return foundStamp;
    }

    /** See {@link Backend#uncheckedKeyRecords}. */
    OptionalLong uncheckedKeys() {
        return uncheckedKeys;
    }

    /** Returns the size of a record in a page. */
    static long recordBytes(int keyLength, int valueLength) {
        return ELEMENT_HEADER + keyLength + valueLength;
    }

    /** Returns the sizes including all batches passed to {@link #writeTo}, even one that is still being written. */
    Sizes sizes() {
        return sizes;
    }

    /** Counts a record that will be written. */
    void put(Bucket bucket, Bytes key, Bytes value, Lookup old) {
        if (bucket.equals(BUCKET)) {
            stampIsStale = false;
            return;
        }
        if (AppliedPosition.owns(bucket, key)) {
            return;
        }
        var account = accounts.computeIfAbsent(bucket, Account::new);
        if (account.isBeyond(key)) {
            account.lastKey = key;
        } else {
            account.bytes -= old.bytes(bucket, key);
        }
        account.bytes += recordBytes(key.length(), value.length());
        changed.add(account);
    }

    /** Counts a record that will be deleted. */
    void delete(Bucket bucket, Bytes key, Lookup old) {
        if (AppliedPosition.owns(bucket, key)) {
            return;
        }
        var account = accounts.computeIfAbsent(bucket, Account::new);
        if (!account.isBeyond(key)) {
            account.bytes -= old.bytes(bucket, key);
            changed.add(account);
        }
    }

    /**
     * Adds the changed counters to the batch.
     *
     * @param applied the last log entry in the batch, {@code null} if it has none
     */
    void writeTo(WriteBatch batch, @Nullable AppliedPosition applied) {
        index = applied == null ? index : applied.index();
        update();
        for (var account : changed) {
            var last = account.lastKey;
            var number = Bytes.bigEndian(account.bytes);
            batch.put(
                    BUCKET,
                    Bytes.utf8(account.bucket.name()),
                    last == null ? number : number.concat(last).compact());
        }
        changed.clear();
        if (stampIsStale) {
            stampIsStale = false;
            batch.delete(BUCKET, STAMP);
        }
        batch.put(
                BUCKET,
                ALLOCATED,
                Bytes.bigEndian(sizes.allocatedPages())
                        .concat(Bytes.bigEndian(index))
                        .concat(exact ? EXACT : Bytes.EMPTY));
    }

    /** Sets the allocated pages to the used ones. The next batch stores them. */
    void shrink() {
        sizes = new Sizes(0, 0, 0);
        update();
    }

    /** Finds the previous size of a record. */
    @FunctionalInterface
    interface Lookup {
        /** Returns the size of the record, 0 if there is none. */
        long bytes(Bucket bucket, Bytes key);
    }

    private void update() {
        long inline = 0;
        long pages = FIXED_PAGES;
        long keyBytes = 0;
        for (var account : accounts.values()) {
            if (account.bucket.equals(Bucket.KEY)) {
                keyBytes = account.bytes;
            } else if (Sizes.isInline(account.bytes)) {
                inline += Sizes.inlineBytes(account.bytes);
            } else {
                pages += Sizes.pages(account.bytes);
            }
        }
        pages += Math.max(1, (inline + Sizes.PAGE - 1) / Sizes.PAGE);
        sizes = new Sizes(keyBytes, pages, Math.max(sizes.allocatedPages(), pages + Sizes.pages(keyBytes)));
    }

    private void load(StoreView view) {
        try (var cursor = view.cursor(BUCKET, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                if (!cursor.key().equals(ALLOCATED) && !cursor.key().equals(STAMP)) {
                    var value = cursor.value();
                    var account = new Account(new Bucket(cursor.key().toStringUtf8()));
                    account.bytes = value.longAt(0);
                    account.lastKey = value.length() == Long.BYTES ? null : value.slice(Long.BYTES, value.length());
                    accounts.put(account.bucket, account);
                }
            }
        }
    }

    private static BucketSize measure(Bucket bucket, StoreView view) {
        long records = 0;
        long bytes = 0;
        var lastKey = Bytes.EMPTY;
        try (var cursor = view.scan(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                var key = cursor.key().copy();
                if (!AppliedPosition.owns(bucket, key)) {
                    lastKey = key;
                    records++;
                    bytes += lastKey.length() + cursor.value().length();
                }
            }
        }
        return new BucketSize(records, bytes, lastKey);
    }

    private void count(Bucket bucket, BucketSize size, StoreView view, boolean binding) {
        var account = new Account(bucket);
        account.bytes = size.records() * ELEMENT_HEADER + size.bytes();
        account.lastKey = size.records() == 0 ? null : size.lastKey();
        var known = accounts.get(bucket);
        long written = known == null ? 0 : known.bytes;
        if (binding && written != account.bytes) {
            throw new CorruptStoreException("the bucket " + bucket.name() + " of the store has " + account.bytes
                    + " bytes of records, but " + written + " were written");
        }

        boolean outdated = view.get(BUCKET, Bytes.utf8(bucket.name())) != null;
        if (account.lastKey != null || outdated) {
            accounts.put(bucket, account);
            changed.add(account);
        }
    }
}
