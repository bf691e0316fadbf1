// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.nio.ByteBuffer;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.rpc.LargeMessage;

/** A long response. For the limits, its call lasts until it is released. */
record CountedMessage(LargeMessage message, ClientCall call, Runnable free) implements LargeMessage {
    @Override
    public long length() {
        return message.length();
    }

    @Override
    public long heldBytes() {
        return message.heldBytes();
    }

    @Override
    public long partBytesMax() {
        return message.partBytesMax();
    }

    @Override
    public boolean splitsParts() {
        return message.splitsParts();
    }

    @Override
    public void read(ByteBuffer target) {
        message.read(target);
    }

    @Override
    public void release() {
        call.end();
        message.release();
        free.run();
    }
}
