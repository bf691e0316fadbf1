// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.proto.mvccpb.KeyValue;

/** The differences that an undo has listed, in a temporary file, where no compaction takes them away. */
public final class SavedPlan implements Closeable {
    /** Two for each difference; a side that is missing has only the key. */
    private final SavedPairs pairs;

    private SavedPlan(SavedPairs pairs) {
        this.pairs = pairs;
    }

    /** Saves the differences. The caller closes the result. */
    public static SavedPlan of(Stream<Difference> differences) throws IOException {
        return new SavedPlan(SavedPairs.of(differences
                .flatMap(each -> Stream.of(saved(each, each.first()), saved(each, each.second())))
                .iterator()));
    }

    private static KeyValue saved(Difference difference, @Nullable KeyValue side) {
        return side == null ? KeyValue.newBuilder().setKey(difference.key()).build() : side;
    }

    /** Reads the differences in their order. */
    public void forEach(Consumer<Difference> action) throws IOException {
        var sides = pairs.read();
        while (sides.hasNext()) {
            var first = sides.next();
            action.accept(new Difference(first.getKey(), side(first), side(sides.next())));
        }
    }

    private static @Nullable KeyValue side(KeyValue saved) {
        return saved.getModRevision() == 0 ? null : saved;
    }

    @Override
    public void close() throws IOException {
        pairs.close();
    }
}
