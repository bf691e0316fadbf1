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
import java.util.stream.Stream;
import org.kvorum.proto.mvccpb.KeyValue;

/** Pairs in a temporary file. Only its user can read it, and on Unix it has no name while it has content. */
final class SavedPairs implements Closeable {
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
