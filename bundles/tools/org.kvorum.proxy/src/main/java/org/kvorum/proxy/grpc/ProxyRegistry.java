// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Put;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.recipe.Registration;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.RangeRequest;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxies that clients may use: with a prefix, all that are registered below it in the cluster, otherwise only this
 * one. They take the place of members in responses to clients. A registration is a key with a lease, in the format of
 * etcd's endpoint resolver.
 */
final class ProxyRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyRegistry.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final UpstreamCalls cluster;
    private final Client client;
    private final Executor later;
    private final boolean registers;
    private final String prefix;
    private final Member self;

    /** Completes when this proxy is registered for the first time. Canceled by {@link #close}. */
    private final CompletableFuture<Registration> registration = new CompletableFuture<>();

    /** Creates the registry, and registers this proxy if the settings have a prefix. */
    ProxyRegistry(UpstreamCalls cluster, Client client, Scheduler scheduler, Settings settings) {
        this.cluster = cluster;
        this.client = client;
        this.later = task -> scheduler.schedule(RETRY_DELAY, task);
        this.registers = !settings.prefix().isEmpty();
        this.prefix = settings.prefix().endsWith("/") ? settings.prefix() : settings.prefix() + "/";
        this.self = member(settings.name(), settings.url());
        if (registers) {
            register(Put.of(prefix + settings.url(), value(settings)), settings.ttl());
        }
    }

    /**
     * How this proxy appears in the list of members.
     *
     * @param url its address; empty to show the real members
     * @param prefix where proxies register; empty if they do not
     * @param ttl how long the registration of a killed proxy remains
     */
    record Settings(String name, String url, String prefix, Duration ttl) {}

    private static Member member(String name, String url) {
        return Member.newBuilder().setName(name).addClientURLs(url).build();
    }

    private static String value(Settings settings) {
        var metadata = new Json().put("name", settings.name());
        var value = new Json().put("Op", 0).put("Addr", settings.url()).put("Metadata", metadata.toString());
        return value.toString();
    }

    /** Retries the first attempt. Afterwards, the registration renews itself. */
    private void register(Put put, Duration ttl) {
        var unused = Registration.open(client, put, ttl).whenComplete((opened, failure) -> {
            if (failure == null && registration.complete(opened)) {
                LOG.atInfo().addKeyValue("key", put.key().toStringUtf8()).log("registered this proxy");
            } else if (failure == null) {
                opened.close();
            } else if (!registration.isCancelled()) {
                LOG.atWarn()
                        .addKeyValue("error", Errors.of(failure).getMessage())
                        .log("failed to register this proxy; retrying");
                later.execute(() -> register(put, ttl));
            }
        });
    }

    /** Serves {@code MemberList}. */
    CompletableFuture<Bytes> members() {
        if (!registers) {
            return CompletableFuture.completedFuture(respond(List.of()));
        }
        var keys = KeyRange.prefix(Bytes.utf8(prefix));
        return cluster.ask(RangeRequest.of(keys.key(), keys.rangeEnd()), RangeResponse.getDefaultInstance())
                .thenApply(found -> respond(found.getKvsList().stream()
                        .flatMap(pair -> registered(pair.getValue().toStringUtf8()))
                        .toList()));
    }

    private Bytes respond(List<Member> registered) {
        return Protobuf.encode(MemberListResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .addAllMembers(registered.isEmpty() ? List.of(self) : registered)
                .build());
    }

    /** Reads a registration; returns nothing if another application has written something else there. */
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
        if (!registration.cancel(false)) {
            registration.join().close();
        }
    }
}
