// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** Replaces one file atomically after each batch. It is its own view, so only one thread may use it. */
class FileStore implements Store, StoreView {
    private final Map<Bucket, Map<Bytes, Bytes>> buckets = new HashMap<>();
    private final Path file;

    FileStore(StoreOptions options) {
        file = options.directory().resolve("records");
        try {
            Files.createDirectories(options.directory());
            for (var line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                var fields = line.split(" ", -1);
                records(new Bucket(fields[0])).put(decode(fields[1]), decode(fields[2]));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void write(WriteBatch batch) {
        apply(batch.writes());
        save();
    }

    final void apply(List<WriteBatch.Write> writes) {
        writes.forEach(write -> records(write.bucket()).compute(write.key(), (key, old) -> write.value()));
    }

    final void save() {
        var lines = new ArrayList<String>();
        buckets.forEach((bucket, records) ->
                records.forEach((key, value) -> lines.add(bucket.name() + " " + encode(key) + " " + encode(value))));
        replace(lines);
    }

    final void truncate() {
        replace(List.of());
    }

    private void replace(List<String> lines) {
        try {
            Files.move(Files.write(file.resolveSibling("new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public StoreView view() {
        return this;
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        return records(bucket).get(key);
    }

    @Override
    public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
        var entries = records(bucket).entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(from) >= 0)
                .filter(entry -> to.isEmpty() || entry.getKey().compareTo(to) < 0)
                .toList();
        return new StoreCursor() {
            private int index = -1;

            @Override
            public boolean next() {
                return ++index < entries.size();
            }

            @Override
            public Bytes key() {
                return entries.get(index).getKey();
            }

            @Override
            public Bytes value() {
                return entries.get(index).getValue();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public long diskBytes() {
        return file.toFile().length();
    }

    @Override
    public boolean reclaim() {
        return false;
    }

    @Override
    public void close() {
        save();
    }

    private Map<Bytes, Bytes> records(Bucket bucket) {
        return buckets.computeIfAbsent(bucket, unused -> new TreeMap<>());
    }

    private static String encode(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Bytes decode(String text) {
        return Bytes.wrap(Base64.getDecoder().decode(text));
    }
}
