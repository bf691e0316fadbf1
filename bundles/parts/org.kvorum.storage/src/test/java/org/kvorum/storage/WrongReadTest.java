// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.memory.MemoryEngine;

/** An engine reports corruption at each of its calls in turn: once, or from then on. */
final class WrongReadTest {
    private static final List<String> READS = List.of("get", "getAll", "cursor", "next", "value", "scrub");
    private static final List<Bytes> KEYS =
            LongStream.range(0, 4).mapToObj(Bytes::bigEndian).toList();

    private final ManualLoop loop = new ManualLoop();
    private final List<CorruptStoreException> reported = new ArrayList<>();
    private List<String> failing = READS;
    private long calls;
    private long firstFailure = Long.MAX_VALUE;
    private long lastFailure = Long.MAX_VALUE;

    @Test
    void aSingleWrongReadChangesNoResult() throws IOException {
        try (var backend = open()) {
            calls = 0;
            var expected = readAll(backend);
            long reads = calls;
            for (long i = 0; i < reads; i++) {
                fail(i, i);
                assertThat(readAll(backend)).as("read " + i).isEqualTo(expected);
            }
            assertThat(reads).isGreaterThan(20);
            assertThat(reported).isEmpty();
        }
    }

    @Test
    void aReadThatFailsAgainIsCorruption() throws IOException {
        try (var backend = open()) {
            calls = 0;
            var _ = readAll(backend);
            long reads = calls;
            for (long i = 0; i < reads; i++) {
                fail(i, Long.MAX_VALUE);
                assertThatThrownBy(() -> readAll(backend)).isInstanceOf(CorruptStoreException.class);
            }
            assertThat(reported).hasSize((int) reads);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "reclaim"})
    void aFailedWriteIsCorruptionOnlyIfAScrubConfirmsIt(String method) {
        for (boolean confirmed : List.of(false, true)) {
            fail(Long.MAX_VALUE, Long.MAX_VALUE);
            var store = RereadingStore.of(unreliable(Store.class, filled()), true);
            failing = List.of(method, "scrub");
            fail(0, confirmed ? Long.MAX_VALUE : 0);
            assertThatThrownBy(() -> {
                        store.write(new WriteBatch());
                        var _ = store.reclaim();
                    })
                    .isExactlyInstanceOf(confirmed ? CorruptStoreException.class : StorageException.class);
        }
    }

    private void fail(long first, long last) {
        calls = 0;
        firstFailure = first;
        lastFailure = last;
    }

    private static List<Bytes> readAll(BufferedBackend backend) throws IOException {
        var found = new ArrayList<Bytes>();
        try (var view = backend.view()) {
            found.add(view.get(Bucket.KEY, KEYS.get(1)));
            view.getAll(
                    Bucket.KEY,
                    KEYS,
                    (index, value) ->
                            found.add(Bytes.bigEndian(requireNonNull(value).getLong())));
            try (var cursor = view.cursor(Bucket.KEY, KEYS.get(1), Bytes.EMPTY)) {
                while (cursor.next()) {
                    found.addAll(List.of(cursor.key(), cursor.value()));
                }
            }
            try (var scan = view.scan(Bucket.KEY, Bytes.EMPTY, Bytes.EMPTY)) {
                while (scan.next()) {
                    found.addAll(List.of(scan.key().copy(), scan.value().copy()));
                }
            }
        }
        for (var pass = backend.scrub(); !pass.isDone(); ) {
            found.add(Bytes.bigEndian(pass.step(1 << 20)));
        }
        return found;
    }

    private BufferedBackend open() {
        var store = unreliable(Store.class, filled());
        return new BufferedBackend(
                store, true, BackendOptions.DEFAULT, loop, BackendSeries.none(), reported::add, FailPoints.NONE);
    }

    private static Store filled() {
        var store = new MemoryEngine().open(new StoreOptions(Path.of("unused"), 0, false));
        KEYS.forEach(key -> store.write(new WriteBatch().put(Bucket.KEY, key, key)));
        return store;
    }

    /** Default methods of a view use its other ones, so that they can fail halfway. */
    private <T> T unreliable(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            if (failing.contains(method.getName()) && firstFailure < ++calls && calls - 1 <= lastFailure) {
                throw new CorruptStoreException("a checksum does not match");
            }
            if (method.isDefault() && type == StoreView.class) {
                return InvocationHandler.invokeDefault(self, method, args);
            }
            try {
                return switch (method.invoke(real, args)) {
                    case StoreView view -> unreliable(StoreView.class, view);
                    case StoreCursor cursor -> unreliable(StoreCursor.class, cursor);
                    case Object other -> other;
                    case null -> null;
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
