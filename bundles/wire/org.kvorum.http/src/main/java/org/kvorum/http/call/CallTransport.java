// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The transport's side of a call: its headers, and the output to its client. After the end of the call, all output is
 * ignored. Thread-safe; never blocks.
 */
@ProviderType
public interface CallTransport {
    /** Returns the full name of the method, for example {@code grpc.health.v1.Health/Check}. */
    String method();

    /** Returns a header of the request by its lower-case name; {@code null} if there is none. */
    @Nullable
    String header(String name);

    /** Returns whether the client is a part of the same process, which may do everything. */
    boolean isInProcess();

    /** Returns the caller for which a part of the same process makes the call; {@code null} if there is none. */
    default @Nullable Caller onBehalfOf() {
        return null;
    }

    /** Returns the length of the longest message that a client in the same process accepts as one object. */
    default long responseBytesMax() {
        return Long.MAX_VALUE;
    }

    /** Returns the address of the client; {@code null} if it is unknown, as for Unix domain sockets. */
    @Nullable
    SocketAddress remoteAddress();

    /** Returns the user that the certificate of the client names; {@code null} if no certificate identifies it. */
    @Nullable
    String certificateUser();

    /** Returns the memory of the connection; {@code null} for a client in the same process. */
    default ConnectionMemory.@Nullable Account memory() {
        return null;
    }

    /** Accepts this many more messages of the client. Others wait in the transport, and finally in the client. */
    void request(int messages);

    /** Returns whether few bytes wait to be sent: less than {@linkplain #readyBytes the limit}, and the share. */
    boolean isReady();

    /** Sets the number of waiting bytes from which on the call is not ready. */
    void readyBytes(int limit);

    /** Sends a message that consists of two parts, without joining them first. */
    void send(Bytes head, Bytes rest);

    /** Sends the only message, and ends the call successfully. */
    void respond(Bytes message);

    /** Begins a message of this length. Its content follows with {@link #part}. */
    void begin(int length);

    /** Sends the next part of the message that was begun last. Takes over the buffer, also if the call has ended. */
    void part(ByteBuf content);

    /** Sends a message that consists of these buffers, and takes them over. */
    default void send(List<ByteBuf> parts) {
        begin(parts.stream().mapToInt(ByteBuf::readableBytes).sum());
        parts.forEach(this::part);
    }

    /**
     * Ends the call.
     *
     * @param code the gRPC status code
     * @param text the description of an error, otherwise empty
     */
    void end(StatusCode code, String text);
}
