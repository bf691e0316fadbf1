// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.proto.mvccpb.KeyValue;

/** Pairs in a temporary file, safe from compaction. Only its user can read it, and on Unix it has no name. */
public final class SavedPairs implements Closeable {
    private final FileChannel file;

    private SavedPairs(FileChannel file) {
        this.file = file;
    }

    /** Saves the pairs. The caller closes the result. */
    static SavedPairs of(Iterator<KeyValue> pairs) throws IOException {
        var file = FileChannel.open(
                Files.createTempFile("kvorum-pairs", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            var out = new BufferedOutputStream(Channels.newOutputStream(file));
            while (pairs.hasNext()) {
                pairs.next().writeDelimitedTo(out);
            }
            out.flush();
            return new SavedPairs(file);
        } catch (IOException | RuntimeException e) {
            try (file) {
                throw e;
            }
        }
    }

    /** Saves two pairs for each difference; a side that is missing has only the key. The caller closes the result. */
    public static SavedPairs ofDifferences(Stream<Difference> differences) throws IOException {
        return of(differences
                .flatMap(each -> Stream.of(saved(each, each.first()), saved(each, each.second())))
                .iterator());
    }

    private static KeyValue saved(Difference difference, @Nullable KeyValue side) {
        return side == null ? KeyValue.newBuilder().setKey(difference.key()).build() : side;
    }

    /** Reads what {@link #ofDifferences} has saved, in its order. */
    public void forEachDifference(Consumer<Difference> action) throws IOException {
        var sides = read();
        while (sides.hasNext()) {
            var first = sides.next();
            action.accept(new Difference(first.getKey(), side(first), side(sides.next())));
        }
    }

    private static @Nullable KeyValue side(KeyValue saved) {
        return saved.getModRevision() == 0 ? null : saved;
    }

    /** Reads the pairs in their order. The iterator throws an {@link UncheckedIOException} if that fails. */
    Iterator<KeyValue> read() throws IOException {
        var in = new BufferedInputStream(Channels.newInputStream(file.position(0)));
        return Stream.iterate(next(in), Optional::isPresent, last -> next(in))
                .map(Optional::orElseThrow)
                .iterator();
    }

    private static Optional<KeyValue> next(InputStream in) {
        try {
            return Optional.ofNullable(KeyValue.parseDelimitedFrom(in));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
