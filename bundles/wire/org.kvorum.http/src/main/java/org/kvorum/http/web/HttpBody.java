// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.function.Consumer;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the body of a request in parts. Called on the event loop of the connection. */
@ConsumerType
public interface HttpBody {
    /** For a request that was answered without its body. */
    HttpBody IGNORED = new HttpBody() {
        @Override
        public void part(Bytes bytes) {}

        @Override
        public void end() {}
    };

    /**
     * Returns a receiver that passes the body on in one piece.
     *
     * @param whenRefused receives the reason if the body is larger than {@code bytesMax}, or there is no memory for it
     */
    static HttpBody whole(int bytesMax, Consumer<Bytes> whenComplete, Consumer<String> whenRefused) {
        return new WholeBody(bytesMax, whenComplete, whenRefused);
    }

    /** Receives a part. */
    void part(Bytes bytes);

    /** Receives a part in the buffer of an HTTP/1.1 connection. The caller owns the buffer; retain it to keep it. */
    default void receive(ByteBuf buffer) {
        part(Bytes.wrap(ByteBufUtil.getBytes(buffer)));
    }

    /** Called when the body is complete. */
    void end();

    /** Returns how much memory the received parts use. */
    default int bytes() {
        return 0;
    }

    /**
     * Called when there is no memory for further parts. Must release the memory, and reject the request at its end or
     * before.
     */
    default void refuse(RpcException reason) {}

    /**
     * Returns whether the request is answered also if the client has ended its output, as {@code nc} does. For other
     * requests, this means that the client is gone.
     */
    default boolean survivesHalfClose() {
        return false;
    }

    /** Returns whether the response may last forever, so that a server that stops does not wait for its end. */
    default boolean isStream() {
        return false;
    }

    /** Called when the connection is closed. */
    default void disconnected() {}

    /** Called when the connection has space again. */
    default void ready() {}
}
