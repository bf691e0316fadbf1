// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.bytes.Bytes;

/** Ends the span of a request when it is answered. */
record TracedReply(UnaryReply reply, Tracer.Span span) implements UnaryReply {
    @Override
    public void send(Bytes response) {
        reply.send(response);
        span.end("");
    }

    @Override
    public void send(LargeMessage response) {
        reply.send(response);
        span.end("");
    }

    @Override
    public void fail(RpcException error) {
        reply.fail(error);
        span.end(error.text());
    }
}
