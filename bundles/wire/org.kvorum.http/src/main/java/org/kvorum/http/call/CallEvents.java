// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives what happens to a call. Called on the event loop of the connection; must not block. */
@ConsumerType
public interface CallEvents {
    /** Called for each message of the client. */
    void onMessage(InboundMessage message);

    /** Called when the client sends no more messages. */
    void onHalfClose();

    /**
     * Called when nothing can be sent any more, because the client has disconnected or cancelled the call, or its time
     * is over.
     */
    void onCancel();

    /** Called when everything has been sent, instead of {@link #onCancel}. */
    void onComplete();

    /** Called when the call is ready again after {@link CallTransport#isReady()} has returned {@code false}. */
    void onReady();

    /** Returns how much memory a message needs when the receiver has decoded it, approximately. */
    default long decodedBytes(Bytes message) {
        return Backing.array(message).length;
    }

    /** Returns how much memory the receiver uses for messages that belong together and are not complete. */
    default int heldBytes() {
        return 0;
    }
}
