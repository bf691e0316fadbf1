// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.PutResponse;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxies that clients may use: with a prefix, all that are registered below it in the cluster, otherwise only this
 * one. They take the place of members in answers to clients. A registration is a key with a lease, in the format of
 * etcd's endpoint resolver.
 */
final class ProxyRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyRegistry.class);

    private static final long RETRY_SECONDS = 1;

    private final Calls cluster;
    private final ScheduledExecutorService timer;
    private final String prefix;
    private final Member self;
    private final @Nullable KeptLease lease;

    /**
     * Creates the registry, and registers this proxy if there is a prefix.
     *
     * @param prefix may be empty
     * @param ttlSeconds how long the registration of a proxy remains that was killed
     */
    ProxyRegistry(
            Calls cluster,
            ScheduledExecutorService timer,
            String prefix,
            long ttlSeconds,
            String name,
            String advertisedUrl) {
        this.cluster = cluster;
        this.timer = timer;
        this.prefix = prefix.endsWith("/") ? prefix : prefix + "/";
        this.self = member(name, advertisedUrl);
        this.lease = prefix.isEmpty()
                ? null
                : new KeptLease(cluster, timer, ttlSeconds, id -> register(name, advertisedUrl, id));
    }

    private static Member member(String name, String url) {
        return Member.newBuilder().setName(name).addClientURLs(url).build();
    }

    private void register(String name, String url, long leaseId) {
        var metadata = new JsonObject();
        metadata.addProperty("name", name);
        var registration = new JsonObject();
        registration.addProperty("Op", 0);
        registration.addProperty("Addr", url);
        registration.addProperty("Metadata", metadata.toString());
        var request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + url))
                .setValue(ByteString.copyFromUtf8(registration.toString()))
                .setLease(leaseId);
        var unused = cluster.ask(Method.PUT, request.build(), PutResponse.getDefaultInstance())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        LOG.atInfo()
                                .addKeyValue("key", prefix + url)
                                .addKeyValue("lease", leaseId)
                                .log("registered this proxy");
                    } else {
                        LOG.atWarn()
                                .addKeyValue("error", Calls.reason(failure).text())
                                .log("failed to register this proxy; trying again");
                        retry(() -> register(name, url, leaseId));
                    }
                });
    }

    /** Tries again while the lease is valid; another lease registers the proxy anyway. */
    private void retry(Runnable registration) {
        try {
            var unused = timer.schedule(
                    () -> {
                        if (lease != null && lease.id() != 0) {
                            registration.run();
                        }
                    },
                    RETRY_SECONDS,
                    TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            // the proxy is closing
        }
    }

    /** Answers {@code MemberList}. */
    CompletableFuture<Bytes> members() {
        if (lease == null) {
            return CompletableFuture.completedFuture(answer(List.of()));
        }
        var key = ByteString.copyFromUtf8(prefix);
        var request = RangeRequest.newBuilder().setKey(key).setRangeEnd(Namespace.end(key));
        return cluster.ask(Method.RANGE, request.build(), RangeResponse.getDefaultInstance())
                .thenApply(found -> answer(found.getKvsList().stream()
                        .flatMap(pair -> registered(pair.getValue().toStringUtf8()))
                        .toList()));
    }

    private Bytes answer(List<Member> registered) {
        return Method.encode(MemberListResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .addAllMembers(registered.isEmpty() ? List.of(self) : registered)
                .build());
    }

    /** Reads a registration; returns nothing if another program has written something else there. */
    private static Stream<Member> registered(String value) {
        try {
            var registration = JsonParser.parseString(value).getAsJsonObject();
            var metadata = JsonParser.parseString(registration.get("Metadata").getAsString())
                    .getAsJsonObject();
            return Stream.of(member(
                    metadata.get("name").getAsString(), registration.get("Addr").getAsString()));
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NullPointerException e) {
            LOG.atWarn().addKeyValue("value", value).log("ignored an invalid registration of a proxy");
            return Stream.empty();
        }
    }

    @Override
    public void close() {
        if (lease != null) {
            lease.close();
        }
    }
}
