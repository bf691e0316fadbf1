// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Put;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.recipe.RecipeSupervisor;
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

    private final UpstreamCalls cluster;
    private final String prefix;
    private final Member self;

    /** {@code null} without a prefix. */
    private final @Nullable RecipeSupervisor<?> registration;

    /** Creates the registry, and registers this proxy if the settings have a prefix. */
    ProxyRegistry(UpstreamCalls cluster, Client client, Settings settings) {
        this.cluster = cluster;
        this.prefix = settings.prefix().endsWith("/") ? settings.prefix() : settings.prefix() + "/";
        this.self = member(settings.name(), settings.url());
        this.registration = settings.prefix().isEmpty() ? null : register(client, prefix + settings.url(), settings);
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

    private static RecipeSupervisor<?> register(Client client, String key, Settings settings) {
        return RecipeSupervisor.register(
                        client,
                        Put.of(key, value(settings)),
                        settings.ttl(),
                        error -> LOG.atWarn()
                                .addKeyValue("error", error.getMessage())
                                .log("failed to register this proxy; retrying"))
                .start(opened -> LOG.atInfo().addKeyValue("key", key).log("registered this proxy"));
    }

    /** Serves {@code MemberList}. */
    CompletableFuture<Bytes> members() {
        if (registration == null) {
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
        if (registration != null) {
            registration.close();
        }
    }
}
