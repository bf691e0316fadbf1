// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
