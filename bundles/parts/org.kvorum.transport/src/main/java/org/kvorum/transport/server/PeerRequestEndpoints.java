// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.net.JsonResponses;
import org.kvorum.transport.net.LeaseMessages;
import org.kvorum.transport.net.PeerHeaders;
import org.kvorum.transport.net.PeerLoop;
import org.kvorum.transport.net.QueryPath;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the requests of other members that are not Raft messages. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class PeerRequestEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRequestEndpoints.class);
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final int PADDING_BYTES_MAX = 10_000;
    private static final String PROMOTE = "/members/promote/";
    private static final String PROTOBUF = "application/protobuf";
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

    /** Returns the receiver of the request body. */
    HttpBody open(HttpExchange exchange) {
        return HttpBody.whole(
                BODY_BYTES_MAX,
                body -> respond(exchange, body),
                reason -> HttpResponses.text(exchange, 400, "error reading body"));
    }

    private void respond(HttpExchange exchange, Bytes body) {
        var path = exchange.rawPath();
        switch (path) {
            case "/raft/probing" -> exchange.respond(200, TEXT, probing());
            case "/members" -> get(exchange, () -> members(withCluster(exchange), service.members()));
            case "/version" ->
                get(exchange, () -> HttpResponses.json(exchange, 200, JsonResponses.versions(service.versions())));
            case HttpPeerClient.STATUS_PATH -> get(exchange, () -> status(exchange));
            case HttpPeerClient.HEALTH_PATH -> post(exchange, () -> health(exchange, body));
            case HttpPeerClient.LOG_PATH ->
                get(exchange, () -> later(exchange, service.logDigest(), log -> log(exchange, log)));
            case "/downgrade/enabled" -> get(exchange, () -> downgrade(withCluster(exchange)));
            case "/members/hashkv" -> get(exchange, () -> hash(withCluster(exchange), body));
            case "/leases" ->
                post(exchange, () -> lease(exchange, service.renewLease(LeaseMessages.readRenewal(body))));
            case HttpPeerClient.LEASES_PATH -> post(exchange, () -> renewAll(exchange, body));
            case "/leases/internal" -> post(exchange, () -> timeToLive(exchange, body));
            default -> {
                if (path.startsWith(PROMOTE)) {
                    post(exchange, () -> promote(withCluster(exchange), path.substring(PROMOTE.length())));
                } else if (path.startsWith(HttpPeerClient.DATABASE_PATH)) {
                    post(exchange, () -> database(exchange));
                } else if (path.startsWith(QueryPath.ANSWER)) {
                    named(exchange, QueryPath.ANSWER, query -> answerOf(exchange, query));
                } else if (path.startsWith(QueryPath.FETCH)) {
                    named(
                            exchange,
                            QueryPath.FETCH,
                            query -> binary(exchange, service.fetchQuery(query).map(Bytes::utf8)));
                } else {
                    HttpResponses.notFound(exchange);
                }
            }
        }
    }

    private Bytes probing() {
        return Bytes.utf8("{\"OK\":true,\"Now\":\""
                + NOW.format(local.environment().clock().instant()) + "\"}\n");
    }

    private static void members(HttpExchange exchange, List<MemberInfo> members) {
        HttpResponses.json(exchange, 200, JsonResponses.members(members) + "\n");
    }

    private void status(HttpExchange exchange) {
        // A member without a usable store only votes.
        var status = Optional.of(service.status()).filter(own -> own.revision() != 0);
        later(exchange, service.repairReport(), report -> status(exchange, status, report));
    }

    static void status(HttpExchange exchange, Optional<MemberStatus> status, Optional<RepairReport> report) {
        exchange.respond(200, PROTOBUF, Inspection.forPeers(status, report).encode());
    }

    private void health(HttpExchange exchange, Bytes body) {
        int padding = Math.min(body.length(), PADDING_BYTES_MAX);
        later(
                exchange,
                service.health(MemberHealth.decode(body)),
                health -> exchange.respond(200, PROTOBUF, health.encode(padding)));
    }

    static void log(HttpExchange exchange, LogDigest log) {
        exchange.respond(200, PROTOBUF, log.encode());
    }

    private void database(HttpExchange exchange) {
        PeerHeaders.id(exchange.rawPath().substring(HttpPeerClient.DATABASE_PATH.length()))
                .ifPresentOrElse(
                        to -> later(exchange, service.sendDatabase(to), sent -> exchange.empty(204)),
                        () -> HttpResponses.notFound(exchange));
    }

    private static void named(HttpExchange exchange, String prefix, Consumer<PeerQuery> handler) {
        if (HttpResponses.allow(exchange, "POST")) {
            QueryPath.read(prefix, exchange.rawPath()).ifPresentOrElse(handler, () -> HttpResponses.notFound(exchange));
        }
    }

    /** The response may take hours. The {@link ReceivingTimeout} spares a connection that is not being read. */
    private void answerOf(HttpExchange exchange, PeerQuery query) {
        var connection = exchange.connection().config();
        connection.setAutoRead(false);
        var answer = service.respond(query).whenComplete((text, failure) -> connection.setAutoRead(true));
        later(exchange, answer, body -> binary(exchange, body));
    }

    private static void binary(HttpExchange exchange, Optional<Bytes> body) {
        body.ifPresentOrElse(
                known -> exchange.respond(200, "application/octet-stream", known),
                () -> HttpResponses.notFound(exchange));
    }

    private void downgrade(HttpExchange exchange) {
        later(
                exchange,
                service.downgradeEnabled(),
                enabled -> exchange.respond(200, TEXT, Bytes.utf8(String.valueOf(enabled))));
    }

    private void hash(HttpExchange exchange, Bytes body) {
        var cluster = exchange.requestHeaders().get(PeerHeaders.CLUSTER_ID, "");
        if (!cluster.isEmpty() && !cluster.equals(local.headers().clusterId())) {
            HttpResponses.text(exchange, 412, PeerHeaders.CLUSTER_ID_MISMATCH);
            return;
        }
        long revision;
        try {
            var asked = JsonParser.parseString(body.toStringUtf8())
                    .getAsJsonObject()
                    .get("revision");
            revision = asked == null || asked.isJsonNull() ? 0 : asked.getAsLong();
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            HttpResponses.text(exchange, 400, "error unmarshalling request");
            return;
        }
        later(
                local.loop(),
                exchange,
                service.hashKv(revision),
                hash -> hashed(exchange, hash),
                failed -> HttpResponses.text(failed, 400, "etcdserver: request failed"));
    }

    private static void hashed(HttpExchange exchange, KvHash hash) {
        switch (hash) {
            case KvHash.Value value -> HttpResponses.json(exchange, 200, JsonResponses.hash(value));
            case KvHash.Compacted _ -> HttpResponses.text(exchange, 400, HttpPeerClient.COMPACTED);
            case KvHash.FutureRevision _ -> HttpResponses.text(exchange, 400, HttpPeerClient.FUTURE);
        }
    }

    private void renewAll(HttpExchange exchange, Bytes body) {
        later(
                exchange,
                service.renewLeases(LeaseMessages.readNumbers(body)),
                ttls -> binary(exchange, Optional.of(LeaseMessages.numbers(ttls))));
    }

    private void timeToLive(HttpExchange exchange, Bytes body) {
        var request = LeaseMessages.readInternal(body);
        lease(exchange, service.leaseTimeToLive(request.leaseId(), request.withKeys()));
    }

    private void lease(HttpExchange exchange, CompletionStage<PeerLeaseResponse> response) {
        later(exchange, response, reply -> {
            switch (reply) {
                case PeerLeaseResponse.Renewed renewed ->
                    exchange.respond(200, PROTOBUF, LeaseMessages.renewed(renewed));
                case PeerLeaseResponse.Alive alive -> exchange.respond(200, PROTOBUF, LeaseMessages.alive(alive));
                case PeerLeaseResponse.NotFound _ -> HttpResponses.text(exchange, 404, "lease not found");
                case PeerLeaseResponse.Refused refused -> HttpResponses.text(exchange, 400, refused.reason());
                case PeerLeaseResponse.Behind _ ->
                    HttpResponses.text(exchange, 408, "waiting for node to catch up its applied index has timed out");
            }
        });
    }

    private void promote(HttpExchange exchange, String decimal) {
        var unknown = "member " + decimal + " not found in cluster";
        long id;
        try {
            id = Long.parseUnsignedLong(decimal);
        } catch (NumberFormatException e) {
            HttpResponses.text(exchange, 404, unknown);
            return;
        }
        var token = exchange.requestHeaders().get(HttpHeaderNames.AUTHORIZATION, "");
        later(exchange, service.promote(id, token), reply -> {
            switch (reply) {
                case PromoteReply.Promoted promoted -> members(exchange, promoted.members());
                case PromoteReply.NoSuchMember _ -> HttpResponses.text(exchange, 404, unknown);
                case PromoteReply.NotReady refused -> HttpResponses.text(exchange, 412, refused.reason());
                case PromoteReply.Failed _ -> HttpResponses.internalError(exchange);
            }
        });
    }

    /** Adds the cluster ID to the response. */
    private HttpExchange withCluster(HttpExchange exchange) {
        exchange.header(PeerHeaders.CLUSTER_ID, local.headers().clusterId());
        return exchange;
    }

    private static void get(HttpExchange exchange, Runnable handler) {
        if (HttpResponses.allow(exchange, "GET")) {
            handler.run();
        }
    }

    private static void post(HttpExchange exchange, Runnable handler) {
        try {
            if (HttpResponses.allow(exchange, "POST")) {
                handler.run();
            }
        } catch (WireFormatException e) {
            HttpResponses.text(exchange, 400, "error unmarshalling request");
        }
    }

    private <T> void later(HttpExchange exchange, CompletionStage<T> stage, Consumer<T> respond) {
        later(local.loop(), exchange, stage, respond, HttpResponses::internalError);
    }

    /** Waits for the result of the member, and responds on the loop. */
    static <T> void later(
            PeerLoop loop,
            HttpExchange exchange,
            CompletionStage<T> stage,
            Consumer<T> respond,
            Consumer<HttpExchange> failed) {
        stage.whenComplete(UnexpectedErrors.logged((reply, failure) -> loop.run(() -> {
            if (failure == null) {
                respond.accept(reply);
            } else {
                LOG.atWarn()
                        .addKeyValue("path", exchange.rawPath())
                        .addKeyValue("error", failure)
                        .log("failed to handle a peer request");
                failed.accept(exchange);
            }
        })));
    }
}
