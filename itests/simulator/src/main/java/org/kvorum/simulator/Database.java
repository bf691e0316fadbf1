// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.kvorum.bytes.Bytes;
import org.kvorum.checker.history.KeyValue;
import org.kvorum.checker.history.Response;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.BboltFormat;

/** An intact file in bbolt's format: its records, and the places of its pages. */
final class Database {
    /** The place of a member's database. */
    static final Path FILE = Path.of("/data/member/snap/db");

    static final int PAGE_BYTES = 4096;
    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int META_BYTES = 96;
    static final Bytes CONSISTENT_INDEX = Bytes.utf8("consistent_index");

    private static final int BRANCH = 1;
    private static final int REVISION_KEY_BYTES = 17;

    /**
     * A page of a tree.
     *
     * @param depth 1 for the root of a bucket, 0 for the pages that list the buckets
     */
    record Page(int id, boolean branch, int count, int overflow, int depth) {
        int start() {
            return id * PAGE_BYTES;
        }
    }

    private final byte[] content;
    private final ByteBuffer numbers;

    Database(byte[] content) {
        this.content = content;
        this.numbers = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    byte[] content() {
        return content.clone();
    }

    private int meta() {
        return numbers.getLong(64) < numbers.getLong(PAGE_BYTES + 64) ? PAGE_BYTES : 0;
    }

    /** Returns the size of all pages, used or free. */
    long bytes() {
        return numbers.getLong(meta() + 56) * PAGE_BYTES;
    }

    /** Returns the pages that the trees use. */
    List<Page> pages() {
        var pages = new ArrayList<Page>();
        walk((int) numbers.getLong(meta() + 32), 0, pages);
        return pages;
    }

    private void walk(int id, int depth, List<Page> pages) {
        int start = id * PAGE_BYTES;
        var page = new Page(
                id,
                numbers.getShort(start + 8) == BRANCH,
                numbers.getChar(start + 10),
                numbers.getInt(start + 12),
                depth);
        pages.add(page);
        for (int i = 0; i < page.count(); i++) {
            int element = start + HEADER_BYTES + i * ELEMENT_BYTES;
            if (page.branch()) {
                walk((int) numbers.getLong(element + 8), depth == 0 ? 0 : depth + 1, pages);
            } else if (depth == 0) {
                int root = (int) numbers.getLong(element + numbers.getInt(element + 4) + numbers.getInt(element + 8));
                if (root != 0) {
                    walk(root, 1, pages);
                }
            }
        }
    }

    /** Returns all records. */
    List<WriteBatch.Write> records() throws IOException {
        var disk = new MemoryDisk();
        disk.setContent(FILE, content);
        var records = new ArrayList<WriteBatch.Write>();
        new BboltFormat().read(disk, FILE, batch -> records.addAll(batch.writes()));
        return records;
    }

    /** Returns the last log entry in it. */
    long consistentIndex() throws IOException {
        return number(records(), CONSISTENT_INDEX);
    }

    /** Returns all keys at its last revision. */
    Response.Ranged state() throws IOException {
        var records = records();
        long revision = Math.max(1, number(records, Bytes.utf8("scheduledCompactRev")));
        var keys = new TreeMap<Bytes, KeyValue>();
        for (var record : records) {
            var value = record.value();
            if (record.bucket().equals(Bucket.KEY) && value != null) {
                revision = Math.max(revision, record.key().longAt(0));
                if (value.isEmpty()) {
                    // It only marks a bumped revision.
                    continue;
                }
                var pair = Translation.kv(value);
                if (record.key().length() == REVISION_KEY_BYTES) {
                    keys.put(pair.key(), pair);
                } else {
                    keys.remove(pair.key());
                }
            }
        }
        return new Response.Ranged(revision, List.copyOf(keys.values()), keys.size());
    }

    private static long number(List<WriteBatch.Write> records, Bytes key) {
        for (var record : records) {
            var value = record.value();
            if (record.bucket().equals(Bucket.META) && record.key().equals(key) && value != null) {
                return value.longAt(0);
            }
        }
        return 0;
    }
}
