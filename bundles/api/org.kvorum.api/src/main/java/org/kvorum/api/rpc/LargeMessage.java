// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/** An encoded message that is too large to hold in memory: its parts are produced while it is sent. */
@ConsumerType
public interface LargeMessage {
    /** Returns the total length of the parts in bytes. */
    long length();

    /** Returns the length in bytes of the longest part. */
    long partBytesMax();

    /** Returns whether {@link #read} splits a part that does not fit into an empty buffer, at the cost of time. */
    default boolean splitsParts() {
        return false;
    }

    /** Returns approximately how much memory the message uses until it is released. */
    default long heldBytes() {
        return 0;
    }

    /**
     * Appends the next parts to the buffer, as many as fit. May block. One thread at a time.
     *
     * @param target with space for {@link #partBytesMax}, or for the rest of the message. It is only lent for this call
     */
    void read(ByteBuffer target);

    /** Lets {@link #read} begin again, with the same bytes. Only {@link PacedReceiver#sendPaced} needs it. */
    default void rewind() {
        throw new IllegalStateException("this message can be read only once");
    }

    /** Called when the message is not read any more, sent or not. Thread-safe and idempotent. */
    void release();

    /** Returns a message that begins with these fields, and continues with this one. */
    default LargeMessage after(Bytes head) {
        return new HeadedMessage(head, this);
    }

    /** A stream that can send a message while it is read, as fast as the client takes it. */
    @ProviderType
    interface PacedReceiver {
        /**
         * Sends a message when there is memory for its parts, and releases it; ends the stream if that fails. Does not
         * wait for the client. Send nothing else until the message is released and this call has returned. Its parts
         * must be whole fields.
         */
        void sendPaced(LargeMessage message);

        /** Returns the length of the longest message that can be sent. */
        default long messageBytesMax() {
            return Integer.MAX_VALUE;
        }
    }

    /** See {@link PacedReceiver#sendPaced}. Any other stream gets the message in one piece. */
    static void sendPaced(LargeMessage message, ResponseStream stream) {
        if (stream instanceof PacedReceiver receiver) {
            receiver.sendPaced(message);
        } else {
            sendWhole(message, stream);
        }
    }

    /**
     * Reads a message on the caller's thread, sends it in one piece, and then releases it. Ends the stream if reading
     * fails.
     */
    static void sendWhole(LargeMessage message, ResponseStream stream) {
        try {
            stream.send(readWhole(message));
        } catch (RuntimeException e) {
            stream.fail(interrupted(RpcException.of(e)));
        } finally {
            message.release();
        }
    }

    /** Like {@link #sendWhole(LargeMessage, ResponseStream)}, in a job that {@code offload} runs or rejects. */
    static void sendWhole(
            LargeMessage message, ResponseStream stream, Function<Runnable, CompletableFuture<Void>> offload) {
        var _ = offload.apply(() -> sendWhole(message, stream)).whenComplete((sent, failure) -> {
            if (failure != null) {
                message.release();
                stream.fail(interrupted(RpcException.of(failure)));
            }
        });
    }

    /** Returns the error for a stream that could not send a message. Its status lets clients resume. */
    static RpcException interrupted(RpcException cause) {
        return new RpcException(StatusCode.UNAVAILABLE, "failed to send a large message: " + cause.text());
    }

    /** A stream that can read messages directly into its own buffers. */
    @ProviderType
    interface Receiver {
        /** See {@link LargeMessage#send}. */
        void send(List<? extends LargeMessage> messages);
    }

    /**
     * Reads messages on the caller's thread, releases them, and sends them together. If reading throws an exception,
     * the caller must end the stream.
     */
    static void send(List<? extends LargeMessage> messages, ResponseStream stream) {
        try {
            if (stream instanceof Receiver receiver) {
                receiver.send(messages);
            } else {
                messages.forEach(message -> stream.send(message.gather()));
            }
        } finally {
            messages.forEach(LargeMessage::release);
        }
    }

    /** Returns the whole message as one array, and releases it. */
    default Bytes gather() {
        try {
            return readWhole(this);
        } finally {
            release();
        }
    }

    private static Bytes readWhole(LargeMessage message) {
        var whole = ByteBuffer.allocate(Math.toIntExact(message.length()));
        message.read(whole);
        assert !whole.hasRemaining();
        return Bytes.wrap(whole.array());
    }
}
