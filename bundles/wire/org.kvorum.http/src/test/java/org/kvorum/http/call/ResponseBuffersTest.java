// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.util.IllegalReferenceCountException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.rpc.LargeMessage;

final class ResponseBuffersTest {
    private final ResponseBuffers pool = new ResponseBuffers(8L * ResponseBuffers.BYTES);
    private final int before = ResponseBuffers.unreleased();

    /** A message of ones, in parts of the same size. */
    private record Ones(long length, long partBytesMax, AtomicInteger readsUntilFailure) implements LargeMessage {
        Ones(long length, long partBytesMax) {
            this(length, partBytesMax, new AtomicInteger(-1));
        }

        @Override
        public void read(ByteBuffer target) {
            if (readsUntilFailure.getAndDecrement() == 0) {
                throw new IllegalStateException("the disk is gone");
            }
            for (long count = target.remaining() / partBytesMax * partBytesMax; count > 0; count--) {
                target.put((byte) 1);
            }
        }

        @Override
        public void release() {}
    }

    private ByteBuf take(int bytes) {
        return pool.next(new Ones(bytes, bytes), bytes);
    }

    @Test
    void poisonsABufferWhenItsLastSliceIsReleased() {
        var buffer = take(100_000);
        var late = buffer.nioBuffer();
        var slice = buffer.readRetainedSlice(10);
        assertThat(buffer.isDirect()).isTrue();

        buffer.release();
        assertThat(late.get(99_999)).isOne();
        slice.release();

        assertThat(late).isEqualTo(ByteBuffer.allocate(100_000));
        assertThatThrownBy(buffer::readByte).isInstanceOf(IllegalReferenceCountException.class);
        assertThat(ResponseBuffers.unreleased()).isEqualTo(before);
    }

    @Test
    void usesTheHeapIfThePoolIsEmptyOrAPartIsTooLarge() {
        assertThat(take(ResponseBuffers.BYTES + 1).isDirect()).isFalse();

        var all = Stream.generate(() -> take(1)).limit(100).toList();
        assertThat(all).filteredOn(ByteBuf::isDirect).hasSize(8);
        assertThat(all).allMatch(buffer -> buffer.getByte(0) == 1);
        all.forEach(ByteBuf::release);
        assertThat(ResponseBuffers.unreleased()).isEqualTo(before);
    }

    @Test
    void releasesAllPiecesIfAReadFails() {
        var messages = List.of(new Ones(1_000_000, 10_000), new Ones(1_000_000, 10_000, new AtomicInteger(2)));

        assertThatThrownBy(() -> pool.read(messages)).hasMessage("the disk is gone");
        assertThat(ResponseBuffers.unreleased()).isEqualTo(before);
    }

    @Test
    void countsALeakAndReusesItsPlace() {
        int leaked = (int)
                Stream.generate(() -> take(1)).takeWhile(ByteBuf::isDirect).count();

        ByteBuf next;
        do {
            System.gc();
            next = take(1);
        } while (!next.isDirect());
        next.release();

        assertThat(ResponseBuffers.unreleased()).isEqualTo(before + leaked);
    }
}
