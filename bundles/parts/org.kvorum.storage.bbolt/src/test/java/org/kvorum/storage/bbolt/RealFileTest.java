// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;

/** Reads files that were written by other programs. */
final class RealFileTest {
    /**
     * The output of {@code etcdctl snapshot save} of etcd 3.5.30 after: 60 puts of k/1 to k/60, a put with a lease,
     * deletes of k/7 and of [k/1, k/2), values of 9000 and 20000 bytes, a user with a role, one more put, a compaction
     * at revision 30 and an empty value.
     */
    private static final String ETCD = "etcd-3.5.30.db.gz";

    @Test
    void readsEtcdsOwnSnapshot() throws IOException {
        var model = SnapshotFiles.read(SnapshotFiles.resource(ETCD));
        var sizes = new TreeMap<String, Integer>();
        model.buckets().forEach((name, content) -> sizes.put(name, content.size()));
        assertThat(sizes)
                .isEqualTo(Map.of(
                        "auth",
                        1,
                        "authRoles",
                        1,
                        "authUsers",
                        1,
                        "cluster",
                        1,
                        "key",
                        77,
                        "lease",
                        1,
                        "members",
                        1,
                        "meta",
                        5));
        var latest = new TreeMap<String, String>();
        model.content(Bucket.KEY).forEach((revision, pair) -> keep(latest, revision, pair));
        var expected = new TreeMap<String, String>();
        for (int i = 2; i <= 60; i++) {
            expected.put("k/" + i, "value-" + i);
        }
        expected.remove("k/7");
        expected.keySet().removeIf(key -> key.startsWith("k/1"));
        expected.put("leased", "x");
        expected.put("big1", "a".repeat(9000));
        expected.put("big2", "b".repeat(20000));
        expected.put("k/61", "a b");
        expected.put("empty", "");
        assertThat(latest).isEqualTo(expected);
    }

    private static void keep(Map<String, String> latest, Bytes revision, Bytes pair) {
        var in = new WireReader(pair);
        String key = "";
        String value = "";
        while (in.next()) {
            switch (in.field()) {
                case 1 -> key = in.string();
                case 5 -> value = in.string();
                default -> in.skip();
            }
        }
        if (revision.length() == 18) {
            latest.remove(key);
        } else {
            latest.put(key, value);
        }
    }

    /**
     * The expected number is the hash that {@code etcdutl snapshot status} shows for the file; it covers all names,
     * keys and values.
     */
    @Test
    void hashOfEveryRecordIsEtcds() throws IOException {
        var model = SnapshotFiles.read(SnapshotFiles.resource(ETCD));
        assertThat(hash(model)).isEqualTo(0xc6da68c1);
        assertThat(hash(SnapshotFiles.read(SnapshotFiles.write(model, new SplittableRandom(3)))))
                .isEqualTo(0xc6da68c1);
    }

    private static int hash(Model model) {
        int hash = 0;
        for (var bucket : Bucket.all()) {
            hash = Castagnoli.update(hash, Bytes.utf8(bucket.name()));
            for (var record :
                    model.buckets().getOrDefault(bucket.name(), new TreeMap<>()).entrySet()) {
                hash = Castagnoli.update(Castagnoli.update(hash, record.getKey()), record.getValue());
            }
        }
        return hash;
    }

    /**
     * These files have a different page size, a freelist, free pages with old content, a bucket with a sequence, and
     * the newer meta page in either position.
     */
    @ParameterizedTest
    @ValueSource(ints = {1024, 16384})
    void readsPagesOfAnotherSize(int pageSize) throws IOException {
        var file = SnapshotFiles.resource("bbolt-" + pageSize + ".db.gz");
        assertThat(SnapshotFiles.read(file).records()).isEqualTo(expected().records());
    }

    private static Model expected() {
        var model =
                new Model().put("small", Bytes.utf8("a"), Bytes.EMPTY).put("small", Bytes.utf8("b"), Bytes.utf8("c"));
        model.put("key", Bytes.utf8("large"), Bytes.utf8("0123456789".repeat(10_000)));
        for (int i = 0; i < 3000; i++) {
            if (i % 3 != 0 && (i < 1000 || i >= 2000)) {
                var key = "k%05d".formatted(i);
                model.put("key", Bytes.utf8(key), Bytes.utf8(key.repeat(i % 8)));
            }
        }
        return model;
    }

    /** The engine continues in files with a list of free pages, with other page sizes, and without a list. */
    @ParameterizedTest
    @ValueSource(strings = {"bbolt-1024.db.gz", "bbolt-16384.db.gz", ETCD})
    void engineContinuesInTheFile(String name) throws IOException {
        var content = SnapshotFiles.resource(name);
        var expected = SnapshotFiles.read(content);
        var disk = SnapshotFiles.disk(content);
        var options = new StoreOptions(SnapshotFiles.DIRECTORY, 1 << 20, true);
        for (int round = 0; round < 30; round++) {
            try (var store = new BboltEngine().on(disk).open(options)) {
                for (int i = 0; i < 20; i++) {
                    var key = Bytes.utf8("k%05d".formatted((round * 997 + i * 61) % 3000));
                    var value = Bytes.utf8("round" + round);
                    store.write(new WriteBatch().put(Bucket.KEY, key, value).delete(Bucket.META, key));
                    expected.put("key", key, value);
                }
            }
        }
        try (var file = disk.openForReading(SnapshotFiles.FILE)) {
            var bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            assertThat(SnapshotFiles.read(bytes.array()).records()).isEqualTo(expected.records());
            assertThat(file.size()).isLessThan(2L * content.length);
        }
    }

    /** The last transaction only set a sequence, so the previous meta page has the same records. */
    @ParameterizedTest
    @ValueSource(ints = {1024, 16384})
    void readsTheOtherMetaPageIfOneIsCorrupt(int pageSize) throws IOException {
        for (int start : new int[] {0, pageSize}) {
            var file = SnapshotFiles.resource("bbolt-" + pageSize + ".db.gz");
            Arrays.fill(file, start + 16, start + Meta.BYTES, (byte) 0x55);
            assertThat(SnapshotFiles.read(file).records()).isEqualTo(expected().records());
        }
    }
}
