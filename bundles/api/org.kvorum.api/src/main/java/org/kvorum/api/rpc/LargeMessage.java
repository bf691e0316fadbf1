// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.util.Iterator;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/** An encoded message that is too large to hold in memory: its parts are produced while it is sent. */
@ConsumerType
public interface LargeMessage {
    /** Returns the total length of the parts in bytes. */
    long length();

    /** Returns the approximate length of the longest part in bytes. */
    long partBytesMax();

    /** Returns approximately how much memory the message uses until it is released. */
    default long heldBytes() {
        return 0;
    }

    /** Returns the parts in their order. Called once, on a thread that may block. */
    Iterator<Bytes> parts();

    /** Called when the message is not read any more, sent or not. Thread-safe. */
    void release();

    /** Returns the whole message as one array, and releases it. */
    default Bytes gather() {
        try {
            var whole = new byte[Math.toIntExact(length())];
            int at = 0;
            for (var parts = parts(); parts.hasNext(); ) {
                var part = parts.next();
                part.copyTo(whole, at);
                at += part.length();
            }
            return Bytes.wrap(whole);
        } finally {
            release();
        }
    }
}
