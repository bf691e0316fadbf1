// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.kvorum.bytes.Bytes;
import org.kvorum.transport.net.ResumeMessage;

/** Selects the handler for a request. */
final class PeerRouter {
    private static final int NO_BODY_BYTES_MAX = 1 << 20;

    private final RaftEndpoints raft;
    private final PeerRequestEndpoints questions;

    PeerRouter(RaftEndpoints raft, PeerRequestEndpoints questions) {
        this.raft = raft;
        this.questions = questions;
    }

    /** Returns the receiver of the request body. */
    RequestBody open(PeerExchange exchange) {
        var path = exchange.path();
        if (path.equals("/raft")) {
            return raft.pipeline(exchange);
        }
        if (path.startsWith("/raft/stream/")) {
            return noBody(exchange, raft::stream);
        }
        if (path.equals("/raft/snapshot")) {
            return raft.snapshot(exchange);
        }
        if (path.equals(ResumeMessage.PATH)) {
            return noBody(exchange, raft::transfer);
        }
        return whole(exchange, questions::answer);
    }

    static RequestBody noBody(PeerExchange exchange, Consumer<PeerExchange> answer) {
        return new GatheredBody(NO_BODY_BYTES_MAX, body -> answer.accept(exchange), () -> answer.accept(exchange));
    }

    private static RequestBody whole(PeerExchange exchange, BiConsumer<PeerExchange, Bytes> answer) {
        return new GatheredBody(
                NO_BODY_BYTES_MAX,
                body -> answer.accept(exchange, body),
                () -> exchange.answer(HttpResponses.text(400, "error reading body")));
    }
}
