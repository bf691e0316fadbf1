// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Disk;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.contract.StorageEngineContract;

final class BboltEngineTest extends StorageEngineContract {
    @Override
    protected StorageEngine engine() {
        return new BboltEngine().on(new SystemEnvironment().disk());
    }

    /** Otherwise, random reads fill the heap with pages. */
    @Test
    void aReadOfOneRecordAllocatesNoPage(@TempDir Path directory) {
        var batch = new WriteBatch();
        for (int i = 10_000; i < 30_000; i++) {
            batch.put(Bucket.KEY, Bytes.utf8("key" + i), Bytes.wrap(new byte[256]));
        }
        try (var store = engine().open(new StoreOptions(directory, 64 << 20, false))) {
            store.write(batch);
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            try (var view = store.view()) {
                int reads = 1000;
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < reads; i++) {
                    Objects.requireNonNull(view.get(Bucket.KEY, Bytes.utf8("key" + (10_000 + 20 * i))));
                }
                assertThat((threads.getCurrentThreadAllocatedBytes() - before) / reads)
                        .isLessThan(Layout.PAGE_BYTES);
            }
        }
    }

    /** etcd's bbolt appends at least two records to each leaf, also if each has a commit of its own. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 60})
    void largeValuesAreAsDenseAsInEtcd(int perCommit, @TempDir Path directory) {
        int records = 60;
        var tooLarge = new ArrayList<Integer>();
        for (int size = 1300; size < 70_000; size += size / 17) {
            try (var store =
                    (BboltStore) engine().open(new StoreOptions(directory.resolve("s" + size), 1 << 20, false))) {
                for (int i = 0; i < records; ) {
                    var batch = new WriteBatch();
                    while (batch.size() < perCommit) {
                        batch.put(Bucket.KEY, Bytes.bigEndian(i++), Bytes.wrap(new byte[size]));
                    }
                    store.write(batch);
                }
                long pair = Layout.PAGE_HEADER_BYTES + 2L * (Layout.ELEMENT_BYTES + Long.BYTES + size);
                long leaves = records / 2 * PageEncoder.pages(pair, Layout.PAGE_BYTES);
                // two meta pages, the root and a branch
                if (leaves * 1.05 + 4 < store.databaseSize().orElseThrow().inUseBytes() / (double) Layout.PAGE_BYTES) {
                    tooLarge.add(size);
                }
            }
        }
        assertThat(tooLarge).isEmpty();
    }

    @Test
    void aFileOfAnotherUserIsNotCalledCorrupt(@TempDir Path directory) {
        var disk = new SystemEnvironment().disk();
        // root may open all files, so the refusal is simulated
        var refusing = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("openForWriting")) {
                        throw new AccessDeniedException(arguments[0].toString());
                    }
                    return method.invoke(disk, arguments);
                });
        assertThatThrownBy(() -> new BboltEngine().on(refusing).open(new StoreOptions(directory, 1 << 20, true)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("permission denied")
                .hasMessageNotContaining("corrupt");
    }
}
