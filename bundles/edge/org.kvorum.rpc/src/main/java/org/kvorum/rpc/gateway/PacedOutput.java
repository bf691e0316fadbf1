// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.grpc.Backpressure;

/**
 * Sends a long response in pieces, only as fast as the client reads; {@link #flush} sends the last piece. Fails like
 * {@link Backpressure#awaitReady}.
 */
final class PacedOutput extends OutputStream {
    private static final int PIECE_BYTES = 64 * 1024;

    private final @Nullable Backpressure backpressure;
    private final Consumer<Bytes> pieces;
    private byte[] piece = new byte[PIECE_BYTES];
    private int filled;

    /** Creates the output; without {@code backpressure}, it never waits. */
    PacedOutput(@Nullable Backpressure backpressure, Consumer<Bytes> pieces) {
        this.backpressure = backpressure;
        this.pieces = pieces;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int at = 0; at < length; ) {
            int count = Math.min(length - at, PIECE_BYTES - filled);
            System.arraycopy(source, offset + at, piece, filled, count);
            at += count;
            filled += count;
            if (filled == PIECE_BYTES) {
                if (backpressure != null) {
                    backpressure.awaitReady();
                }
                pieces.accept(Bytes.wrap(piece));
                piece = new byte[PIECE_BYTES];
                filled = 0;
            }
        }
    }

    @Override
    public void flush() {
        if (filled > 0) {
            pieces.accept(Bytes.wrap(Arrays.copyOf(piece, filled)));
            filled = 0;
        }
    }
}
