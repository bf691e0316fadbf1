// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.function.Consumer;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;

/** Collects a body up to a limit and passes it on in one piece, or rejects it with a reason. */
final class WholeBody implements HttpBody {
    private static final byte[] NOTHING = {};

    private final int bytesMax;
    private final Consumer<Bytes> whenComplete;
    private final Consumer<String> whenRefused;
    private byte[] gathered = NOTHING;
    private int length;
    private String refusal = "";

    WholeBody(int bytesMax, Consumer<Bytes> whenComplete, Consumer<String> whenRefused) {
        this.bytesMax = bytesMax;
        this.whenComplete = whenComplete;
        this.whenRefused = whenRefused;
    }

    @Override
    public void part(Bytes bytes) {
        receive(Unpooled.wrappedBuffer(Backing.array(bytes), Backing.offset(bytes), bytes.length()));
    }

    @Override
    public void receive(ByteBuf buffer) {
        int count = buffer.readableBytes();
        if (!refusal.isEmpty()) {
            return;
        }
        if (count > bytesMax - length) {
            refuse("request body is larger than " + bytesMax + " bytes");
            return;
        }
        if (count > gathered.length - length) {
            gathered =
                    Arrays.copyOf(gathered, (int) Math.min(bytesMax, Math.max(2L * gathered.length, length + count)));
        }
        buffer.readBytes(gathered, length, count);
        length += count;
    }

    private void refuse(String reason) {
        refusal = reason;
        gathered = NOTHING;
        length = 0;
    }

    @Override
    public boolean survivesHalfClose() {
        return true;
    }

    @Override
    public int bytes() {
        return length;
    }

    @Override
    public void refuse(RpcException reason) {
        refuse(reason.text());
    }

    @Override
    public void end() {
        if (!refusal.isEmpty()) {
            whenRefused.accept(refusal);
        } else {
            var whole = Bytes.wrap(gathered, 0, length);
            gathered = NOTHING;
            length = 0;
            whenComplete.accept(whole);
        }
    }
}
