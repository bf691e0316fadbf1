// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireFormatException;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.net.JsonResponses;
import org.kvorum.transport.net.LeaseMessages;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.QueryPath;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the requests of other members that are not Raft messages. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class PeerRequestEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRequestEndpoints.class);
    private static final String PROMOTE = "/members/promote/";
    private static final String PROTOBUF = "application/protobuf";
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final DateTimeFormatter NOW = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final TransportContext local;
    private final PeerService service;

    PeerRequestEndpoints(TransportContext local, PeerService service) {
        this.local = local;
        this.service = service;
    }

    void answer(PeerExchange exchange, Bytes body) {
        var path = exchange.path();
        switch (path) {
            case "/raft/probing" -> exchange.answer(HttpResponses.of(200, TEXT, probing()));
            case "/members" -> get(exchange, this::members);
            case "/version" -> get(exchange, this::version);
            case HttpPeerClient.STATUS_PATH -> get(exchange, this::status);

            case "/downgrade/enabled" -> get(exchange, this::downgrade);
            case "/members/hashkv" -> get(exchange, asked -> hash(asked, body));
            case "/leases" -> post(exchange, body, this::renew);
            case "/leases/internal" -> post(exchange, body, this::timeToLive);
            default -> {
                if (path.startsWith(PROMOTE)) {
                    promote(exchange, path.substring(PROMOTE.length()));
                } else if (path.startsWith(HttpPeerClient.DATABASE_PATH)) {
                    post(exchange, body, this::database);
                } else if (path.startsWith(QueryPath.ANSWER)) {
                    named(exchange, QueryPath.ANSWER, question -> answerOf(exchange, question));
                } else if (path.startsWith(QueryPath.FETCH)) {
                    named(
                            exchange,
                            QueryPath.FETCH,
                            question -> exchange.answer(
                                    binary(service.question(question).map(Bytes::utf8))));
                } else {
                    exchange.answer(HttpResponses.notFound());
                }
            }
        }
    }

    private Bytes probing() {
        return Bytes.utf8("{\"OK\":true,\"Now\":\""
                + NOW.format(local.environment().clock().instant()) + "\"}\n");
    }

    private void members(PeerExchange exchange) {
        exchange.answer(withCluster(json(JsonResponses.members(service.members()) + "\n")));
    }

    private void version(PeerExchange exchange) {
        exchange.answer(json(JsonResponses.versions(service.versions())));
    }

    private void status(PeerExchange exchange) {
        // A member without a usable store only votes.
        var status = Optional.of(service.status()).filter(own -> own.revision() != 0);
        later(exchange, service.repairReport(), report -> status(status, report), HttpResponses.internalError());
    }

    static FullHttpResponse status(Optional<MemberStatus> status, Optional<RepairReport> report) {
        return HttpResponses.of(
                200, PROTOBUF, Inspection.forPeers(status, report).encode());
    }

    private void database(PeerExchange exchange, Bytes body) {
        PeerHeaders.id(exchange.path().substring(HttpPeerClient.DATABASE_PATH.length()))
                .ifPresentOrElse(
                        to -> later(
                                exchange,
                                service.sendDatabase(to),
                                sent -> HttpResponses.noContent(),
                                HttpResponses.internalError()),
                        () -> exchange.answer(HttpResponses.notFound()));
    }

    private static void named(PeerExchange exchange, String prefix, Consumer<PeerQuery> handler) {
        if (exchange.is("POST")) {
            QueryPath.read(prefix, exchange.path())
                    .ifPresentOrElse(handler, () -> exchange.answer(HttpResponses.notFound()));
        } else {
            exchange.answer(HttpResponses.methodNotAllowed("POST"));
        }
    }

    /** The response may take hours. The {@link ReceivingTimeout} spares a connection that is not being read. */
    private void answerOf(PeerExchange exchange, PeerQuery question) {
        var connection = exchange.channel().config();
        connection.setAutoRead(false);
        var answer = service.answer(question).whenComplete((text, failure) -> connection.setAutoRead(true));
        later(exchange, answer, PeerRequestEndpoints::binary, HttpResponses.internalError());
    }

    private static FullHttpResponse binary(Optional<Bytes> body) {
        return body.map(known -> HttpResponses.of(200, "application/octet-stream", known))
                .orElseGet(HttpResponses::notFound);
    }

    private void downgrade(PeerExchange exchange) {
        later(
                exchange,
                service.downgradeEnabled(),
                enabled -> withCluster(HttpResponses.of(200, TEXT, Bytes.utf8(String.valueOf(enabled)))),
                withCluster(HttpResponses.internalError()));
    }

    private void hash(PeerExchange exchange, Bytes body) {
        var cluster = exchange.request().headers().get(PeerHeaders.CLUSTER_ID);
        if (cluster != null
                && !cluster.isEmpty()
                && !cluster.equals(local.headers().clusterId())) {
            exchange.answer(withCluster(HttpResponses.text(412, PeerHeaders.CLUSTER_ID_MISMATCH)));
            return;
        }
        long revision;
        try {
            var asked = JsonParser.parseString(body.toStringUtf8())
                    .getAsJsonObject()
                    .get("revision");
            revision = asked == null || asked.isJsonNull() ? 0 : asked.getAsLong();
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            exchange.answer(withCluster(HttpResponses.text(400, "error unmarshalling request")));
            return;
        }
        later(
                exchange,
                service.hashKv(revision),
                this::hash,
                withCluster(HttpResponses.text(400, "etcdserver: request failed")));
    }

    private FullHttpResponse hash(KvHash hash) {
        if (hash instanceof KvHash.Value value) {
            return withCluster(json(JsonResponses.hash(value)));
        }
        return withCluster(HttpResponses.text(
                400,
                hash instanceof KvHash.Compacted
                        ? "mvcc: required revision has been compacted"
                        : "mvcc: required revision is a future revision"));
    }

    private void renew(PeerExchange exchange, Bytes body) {
        later(
                exchange,
                service.renewLease(LeaseMessages.readRenewal(body)),
                PeerRequestEndpoints::lease,
                HttpResponses.internalError());
    }

    private void timeToLive(PeerExchange exchange, Bytes body) {
        var question = LeaseMessages.readInternal(body);
        later(
                exchange,
                service.leaseTimeToLive(question.leaseId(), question.withKeys()),
                PeerRequestEndpoints::lease,
                HttpResponses.internalError());
    }

    private static FullHttpResponse lease(PeerLeaseResponse reply) {
        if (reply instanceof PeerLeaseResponse.Renewed renewed) {
            return HttpResponses.of(200, PROTOBUF, LeaseMessages.renewed(renewed));
        }
        if (reply instanceof PeerLeaseResponse.Alive alive) {
            return HttpResponses.of(200, PROTOBUF, LeaseMessages.alive(alive));
        }
        if (reply instanceof PeerLeaseResponse.NotFound) {
            return HttpResponses.text(404, "lease not found");
        }
        return reply instanceof PeerLeaseResponse.Refused refused
                ? HttpResponses.text(400, refused.reason())
                : HttpResponses.text(408, "waiting for node to catch up its applied index has timed out");
    }

    private void promote(PeerExchange exchange, String decimal) {
        if (!exchange.is("POST")) {
            exchange.answer(HttpResponses.methodNotAllowed("POST"));
            return;
        }
        long id;
        try {
            id = Long.parseUnsignedLong(decimal);
        } catch (NumberFormatException e) {
            exchange.answer(withCluster(noSuchMember(decimal)));
            return;
        }
        var token = exchange.request().headers().get(HttpHeaderNames.AUTHORIZATION);
        later(
                exchange,
                service.promote(id, token == null ? "" : token),
                reply -> withCluster(promoted(reply, decimal)),
                withCluster(HttpResponses.internalError()));
    }

    private static FullHttpResponse promoted(PromoteReply reply, String decimal) {
        if (reply instanceof PromoteReply.Promoted promoted) {
            return json(JsonResponses.members(promoted.members()) + "\n");
        }
        if (reply instanceof PromoteReply.NoSuchMember) {
            return noSuchMember(decimal);
        }
        return reply instanceof PromoteReply.NotReady refused
                ? HttpResponses.text(412, refused.reason())
                : HttpResponses.internalError();
    }

    private static FullHttpResponse noSuchMember(String decimal) {
        return HttpResponses.text(404, "member " + decimal + " not found in cluster");
    }

    private static FullHttpResponse json(String text) {
        return HttpResponses.of(200, JSON, Bytes.utf8(text));
    }

    private FullHttpResponse withCluster(FullHttpResponse response) {
        return HttpResponses.withCluster(response, local.headers());
    }

    private interface Question {
        void answer(PeerExchange exchange);
    }

    private interface QuestionWithBody {
        void answer(PeerExchange exchange, Bytes body);
    }

    private static void get(PeerExchange exchange, Question question) {
        if (exchange.is("GET")) {
            question.answer(exchange);
        } else {
            exchange.answer(HttpResponses.methodNotAllowed("GET"));
        }
    }

    private static void post(PeerExchange exchange, Bytes body, QuestionWithBody question) {
        if (!exchange.is("POST")) {
            exchange.answer(HttpResponses.methodNotAllowed("POST"));
            return;
        }
        try {
            question.answer(exchange, body);
        } catch (WireFormatException e) {
            exchange.answer(HttpResponses.text(400, "error unmarshalling request"));
        }
    }

    /** Waits for the response of the member, and sends it on the loop. */
    private <T> void later(
            PeerExchange exchange,
            CompletionStage<T> stage,
            Function<T, FullHttpResponse> answer,
            FullHttpResponse failed) {
        stage.whenComplete(
                UnexpectedErrors.logged((reply, failure) -> local.loop().run(() -> {
                    if (failure == null) {
                        failed.release();
                        exchange.answer(answer.apply(reply));
                    } else {
                        LOG.atWarn()
                                .addKeyValue("path", exchange.path())
                                .addKeyValue("error", failure.toString())
                                .log("failed to handle a peer request");
                        exchange.answer(failed);
                    }
                })));
    }
}
