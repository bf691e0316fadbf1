// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.Iterator;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;

/** A long response. For the limits, its call lasts until it is released. */
record CountedMessage(LargeMessage message, ClientCall call) implements LargeMessage {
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
    public Iterator<Bytes> parts() {
        return message.parts();
    }

    /** The message may have a faster way than to collect its parts. */
    @Override
    public Bytes gather() {
        try {
            return message.gather();
        } finally {
            call.end();
        }
    }

    @Override
    public void release() {
        call.end();
        message.release();
    }
}
