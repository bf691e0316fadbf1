// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.MemberUrl;

/** Sends requests to peers over HTTP/1.1. */
public final class HttpPeerClient implements PeerClient {
    /** The path of the status of a Kvorum member: {@link Inspection#forPeers}. etcd responds with 404. */
    public static final String STATUS_PATH = "/kvorum/status";

    /** The path of the {@link MemberHealth}. etcd responds with 404. */
    public static final String HEALTH_PATH = "/kvorum/health";

    /** The path of the {@link LogDigest}. etcd responds with 404. */
    public static final String LOG_PATH = "/kvorum/log";

    /** The path for the renewal of several leases. etcd responds with 404. */
    public static final String LEASES_PATH = "/kvorum/leases";

    /** The path of the request for a database; the ID of the receiver follows, in hexadecimal. */
    public static final String DATABASE_PATH = "/kvorum/database/";

    /** The error texts of {@code /members/hashkv}. */
    public static final String COMPACTED = "mvcc: required revision has been compacted";

    public static final String FUTURE = "mvcc: required revision is a future revision";

    private final PeerLoop loop;
    private final HttpRequests requests;
    private final Consumer<HttpHeaders> stamp;
    private final Runnable close;

    /**
     * Creates a client. Its {@link #close} runs the given task.
     *
     * @param stamp adds the headers that identify who requests a status
     */
    public HttpPeerClient(PeerLoop loop, HttpRequests requests, Consumer<HttpHeaders> stamp, Runnable close) {
        this.stamp = stamp;
        this.loop = loop;
        this.requests = requests;
        this.close = close;
    }

    @Override
    public CompletionStage<MemberList> members(List<String> urls, Duration timeout) {
        return ask(urls, timeout, () -> get("/members"), reply -> {
            expectOk(reply);
            var id = PeerHeaders.id(reply.headers().get(PeerHeaders.CLUSTER_ID)).orElseThrow(() -> nonsense(reply));
            return new MemberList(id, readMembers(reply));
        });
    }

    @Override
    public CompletionStage<PeerVersions> version(List<String> urls, Duration timeout) {
        return ask(urls, timeout, () -> get("/version"), reply -> {
            expectOk(reply);
            var json = JsonParser.parseString(reply.text()).getAsJsonObject();
            return new PeerVersions(text(json, "etcdserver"), text(json, "etcdcluster"), text(json, "storage"));
        });
    }

    @Override
    public CompletionStage<PeerLeaseResponse> renewLease(List<String> urls, long leaseId, Duration timeout) {
        return ask(
                urls,
                timeout,
                () -> post("/leases", LeaseMessages.renewal(leaseId)),
                reply -> lease(reply, LeaseMessages::readRenewed));
    }

    @Override
    public CompletionStage<List<Long>> renewLeases(List<String> urls, List<Long> leaseIds, Duration timeout) {
        return ask(urls, timeout, () -> post(LEASES_PATH, LeaseMessages.numbers(leaseIds)), reply -> {
            if (reply.status() == 404) {
                return List.of();
            }
            expectOk(reply);
            var ttls = LeaseMessages.readNumbers(reply.body());
            if (ttls.size() != leaseIds.size()) {
                throw new PeerUnavailableException(ttls.size() + " TTLs for " + leaseIds.size() + " leases");
            }
            return ttls;
        });
    }

    @Override
    public CompletionStage<PeerLeaseResponse> leaseTimeToLive(
            List<String> urls, long leaseId, boolean withKeys, Duration timeout) {
        return ask(
                urls,
                timeout,
                () -> post("/leases/internal", LeaseMessages.fetchQuery(leaseId, withKeys)),
                reply -> lease(reply, LeaseMessages::readAlive));
    }

    private static PeerLeaseResponse lease(HttpReply reply, Function<Bytes, PeerLeaseResponse> read) {
        return switch (reply.status()) {
            case 200 -> read.apply(reply.body());
            case 404 -> new PeerLeaseResponse.NotFound();
            case 408 -> new PeerLeaseResponse.Behind();
            default -> new PeerLeaseResponse.Refused(reply.text());
        };
    }

    @Override
    public CompletionStage<PromoteReply> promote(List<String> urls, long memberId, String token, Duration timeout) {
        Supplier<FullHttpRequest> request = () -> {
            var post = request(HttpMethod.POST, "/members/promote/" + Long.toUnsignedString(memberId), Bytes.EMPTY);
            if (!token.isEmpty()) {
                post.headers().set(HttpHeaderNames.AUTHORIZATION, token);
            }
            return post;
        };
        return ask(urls, timeout, request, reply -> switch (reply.status()) {
            case 200 -> new PromoteReply.Promoted(readMembers(reply));
            case 404 -> new PromoteReply.NoSuchMember();
            case 412 -> new PromoteReply.NotReady(reply.text());
            default -> new PromoteReply.Failed();
        });
    }

    @Override
    public CompletionStage<KvHash> hashKv(List<String> urls, long clusterId, long revision, Duration timeout) {
        Supplier<FullHttpRequest> request = () -> {
            var get = request(HttpMethod.GET, "/members/hashkv", Bytes.utf8("{\"revision\":" + revision + "}"));
            get.headers()
                    .set(PeerHeaders.CLUSTER_ID, Long.toHexString(clusterId))
                    .set(HttpHeaderNames.CONTENT_TYPE, "application/json");
            return get;
        };
        return ask(urls, timeout, request, HttpPeerClient::hash);
    }

    private static KvHash hash(HttpReply reply) {
        if (reply.status() == 400 && reply.text().equals(COMPACTED)) {
            return new KvHash.Compacted();
        }
        if (reply.status() == 400 && reply.text().equals(FUTURE)) {
            return new KvHash.FutureRevision();
        }
        expectOk(reply);
        var json = JsonParser.parseString(reply.text()).getAsJsonObject();
        var header = json.getAsJsonObject("header");
        return new KvHash.Value(
                (int) number(json, "hash"),
                number(json, "compact_revision"),
                number(json, "hash_revision"),
                header == null ? 0 : number(header, "revision"));
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled(List<String> urls, Duration timeout) {
        return ask(urls, timeout, () -> get("/downgrade/enabled"), reply -> {
            expectOk(reply);
            return Boolean.parseBoolean(reply.text());
        });
    }

    @Override
    public CompletionStage<Inspection> inspect(List<String> urls, Duration timeout) {
        Supplier<FullHttpRequest> request = () -> {
            var get = get(STATUS_PATH);
            stamp.accept(get.headers());
            return get;
        };
        return ask(
                urls,
                timeout,
                request,
                reply -> body(reply).map(Inspection::decodeFromPeer).orElse(Inspection.ETCD));
    }

    @Override
    public CompletionStage<Optional<MemberHealth>> probe(
            String url, MemberHealth sender, int paddingBytes, Duration timeout) {
        var path = HEALTH_PATH + (paddingBytes == 0 ? HttpRequests.SMALL : "");
        return ask(
                List.of(url),
                timeout,
                () -> post(path, sender.encode(paddingBytes)),
                reply -> body(reply).map(MemberHealth::decode));
    }

    @Override
    public CompletionStage<LogDigest> logDigest(List<String> urls, Duration timeout) {
        return ask(
                urls,
                timeout,
                () -> get(LOG_PATH),
                reply -> body(reply).map(LogDigest::decode).orElse(LogDigest.NONE));
    }

    @Override
    public CompletionStage<Void> requestDatabase(List<String> urls, long to, Duration timeout) {
        return tell(urls, timeout, () -> post(DATABASE_PATH + Long.toHexString(to), Bytes.EMPTY));
    }

    @Override
    public CompletionStage<Void> propose(
            List<String> urls, TransportOptions sender, Message.Propose proposal, Duration timeout) {
        return tell(urls, timeout, () -> {
            var post = post("/raft", RaftCodec.encode(proposal));
            new PeerHeaders(sender).stamp(post.headers());
            // The receiver must not mistake the sender for a peer.
            post.headers().remove(PeerHeaders.PEER_URLS);
            return post;
        });
    }

    @Override
    public CompletionStage<Optional<Bytes>> respond(List<String> urls, PeerQuery query, Duration timeout) {
        return bodyAt(urls, timeout, QueryPath.write(QueryPath.ANSWER, query));
    }

    @Override
    public CompletionStage<Optional<String>> fetchQuery(List<String> urls, PeerQuery query, Duration timeout) {
        return bodyAt(urls, timeout, QueryPath.write(QueryPath.FETCH, query))
                .thenApply(body -> body.map(Bytes::toStringUtf8));
    }

    private CompletionStage<Optional<Bytes>> bodyAt(List<String> urls, Duration timeout, String path) {
        return ask(urls, timeout, () -> request(HttpMethod.POST, path, Bytes.EMPTY), HttpPeerClient::body);
    }

    /** Returns the body of a successful response; empty if the peer does not know the path. */
    private static Optional<Bytes> body(HttpReply reply) {
        if (reply.status() == 404) {
            return Optional.empty();
        }
        expectOk(reply);
        return Optional.of(reply.body());
    }

    /** Sends a request whose response has no content. */
    private CompletionStage<Void> tell(List<String> urls, Duration timeout, Supplier<FullHttpRequest> request) {
        return ask(urls, timeout, request, reply -> {
                    if (reply.status() != 204) {
                        throw nonsense(reply);
                    }
                    return true;
                })
                .thenAccept(taken -> {});
    }

    @Override
    public void close() {
        close.run();
    }

    /**
     * Sends the request to one URL after the other until there is a valid response. A valid rejection is a response,
     * too.
     */
    private <T> CompletionStage<T> ask(
            List<String> urls, Duration timeout, Supplier<FullHttpRequest> request, Function<HttpReply, T> read) {
        var response = new CompletableFuture<T>();
        loop.run(
                () -> askNext(urls, 0, false, timeout, request, read, response),
                () -> response.completeExceptionally(new PeerUnavailableException("the client is closed")));
        return response;
    }

    private <T> void askNext(
            List<String> urls,
            int next,
            boolean unknown,
            Duration timeout,
            Supplier<FullHttpRequest> request,
            Function<HttpReply, T> read,
            CompletableFuture<T> response) {
        if (urls.isEmpty()) {
            response.completeExceptionally(new PeerUnavailableException("no peer URLs to query"));
            return;
        }
        MemberUrl url;
        try {
            url = MemberUrl.ofPeer(urls.get(next));
        } catch (IllegalArgumentException e) {
            response.completeExceptionally(new PeerUnavailableException(String.valueOf(e.getMessage())));
            return;
        }
        var _ = requests.send(url, request.get(), timeout).whenComplete(UnexpectedErrors.logged((reply, failure) -> {
            var reason = failure == null ? "" : PeerErrors.text(url, failure);
            if (failure == null) {
                try {
                    response.complete(read.apply(reply));
                    return;
                } catch (PeerUnavailableException
                        | JsonParseException
                        | IllegalStateException
                        | UnsupportedOperationException
                        | ClassCastException
                        | NumberFormatException
                        | DateTimeException
                        | NullPointerException
                        | WireFormatException e) {
                    reason = String.valueOf(e.getMessage());
                }
            }
            var kind = unknown
                    ? PeerUnavailableException.Kind.UNKNOWN
                    : failure == null ? kindOf(reply) : PeerErrors.kind(failure);
            if (next + 1 < urls.size()) {
                askNext(
                        urls,
                        next + 1,
                        kind == PeerUnavailableException.Kind.UNKNOWN,
                        timeout,
                        request,
                        read,
                        response);
            } else {
                response.completeExceptionally(
                        new PeerUnavailableException("no response from " + url.text() + ": " + reason, kind));
            }
        }));
    }

    /** A proxy responds with 404, 502 or 503 if it cannot reach the member. A member's own 503 asks for a retry. */
    private static PeerUnavailableException.Kind kindOf(HttpReply invalid) {
        return invalid.status() == 404
                        || invalid.status() == 502
                        || (invalid.status() == 503 && !invalid.text().contains("; try again"))
                ? PeerUnavailableException.Kind.UNREACHABLE
                : PeerUnavailableException.Kind.UNKNOWN;
    }

    private static FullHttpRequest get(String path) {
        return request(HttpMethod.GET, path, Bytes.EMPTY);
    }

    private static FullHttpRequest post(String path, Bytes body) {
        var request = request(HttpMethod.POST, path, body);
        request.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/protobuf");
        return request;
    }

    private static FullHttpRequest request(HttpMethod method, String path, Bytes body) {
        return new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                method,
                path,
                Unpooled.wrappedBuffer(Backing.array(body), Backing.offset(body), body.length()));
    }

    private static void expectOk(HttpReply reply) {
        if (reply.status() != 200) {
            throw nonsense(reply);
        }
    }

    private static PeerUnavailableException nonsense(HttpReply reply) {
        return new PeerUnavailableException("HTTP status " + reply.status() + " " + reply.text());
    }

    private static List<MemberInfo> readMembers(HttpReply reply) {
        List<MemberInfo> members = new ArrayList<>();
        for (var element : JsonParser.parseString(reply.text()).getAsJsonArray()) {
            var json = element.getAsJsonObject();
            members.add(new MemberInfo(
                    Long.parseUnsignedLong(text(json, "id")),
                    text(json, "name"),
                    texts(json, "peerURLs"),
                    texts(json, "clientURLs"),
                    Boolean.parseBoolean(text(json, "isLearner"))));
        }
        return members;
    }

    private static String text(JsonObject json, String name) {
        var value = json.get(name);
        return value == null || value.isJsonNull() ? "" : value.getAsString();
    }

    private static long number(JsonObject json, String name) {
        var value = json.get(name);
        return value == null || value.isJsonNull() ? 0 : value.getAsLong();
    }

    private static List<String> texts(JsonObject json, String name) {
        var value = json.get(name);
        if (value == null || value.isJsonNull()) {
            return List.of();
        }
        return value.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }
}
