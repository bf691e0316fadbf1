// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.util.Iterator;
import org.kvorum.api.auth.Call;
import org.kvorum.api.rpc.LongMessage;
import org.kvorum.bytes.Bytes;

/** A long response. For the limits, its call lasts until it is released. */
public record CountedMessage(LongMessage message, Call call) implements LongMessage {
    /** Charges the call for the response. */
    public static LongMessage of(LongMessage message, Call call) {
        call.responded(message.length());
        return new CountedMessage(message, call);
    }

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

    @Override
    public void release() {
        call.end();
        message.release();
    }
}
