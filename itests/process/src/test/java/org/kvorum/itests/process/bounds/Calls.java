// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;

/** The operations for all methods of {@link ApiMethod}, with all their {@link Requests}, by each route to a member. */
final class Calls {
    /** These have no RPC. {@link Tasks} reaches them by the engine switch, the backup and the lease expiry. */
    private static final Set<ApiMethod> IN_PROCESS =
            Set.of(ApiMethod.SWITCH_ENGINE, ApiMethod.RAFT_LOG, ApiMethod.PROPOSE);

    enum Route {
        GRPC,
        GATEWAY,
        PROXY;

        Callable<Responses> request(Fixture fixture, ApiMethod method, Message request) throws IOException {
            int port = this == PROXY ? fixture.proxyPort() : fixture.port();
            if (this == GATEWAY) {
                var json = JsonFormat.printer().preservingProtoFieldNames().print(request);
                return () -> new Http(port, "/v3/" + method.routes().get(0), json);
            }
            return () -> {
                var client = new Grpc(port);
                client.send(method, request);
                return client;
            };
        }
    }

    /** The events that a watcher receives. */
    private enum Events {
        PAST_WRITES,
        NEW_WRITES,
        PAST_DELETION,
        NEW_DELETION
    }

    private Calls() {}

    static List<Operation> all() {
        var all = new ArrayList<Operation>();
        for (var route : Route.values()) {
            for (var method : ApiMethod.all()) {
                if (!IN_PROCESS.contains(method)
                        && !(route == Route.GATEWAY && method.routes().isEmpty())) {
                    add(all, route, method);
                }
            }
        }
        return all;
    }

    private static void add(List<Operation> all, Route route, ApiMethod method) {
        var name =
                Search.name(route) + "/" + (method.path().startsWith("grpc.health.") ? "Health" : "") + method.name();
        if (!method.equals(ApiMethod.WATCH)) {
            for (var variant : Requests.of(method)) {
                all.add(new Operation(
                        name + variant.options(),
                        (fixture, consumers) -> call(fixture, consumers, route, method, variant)));
            }
            return;
        }
        for (var variant : Requests.of(WatchCreateRequest.getDescriptor())) {
            for (var events : Events.values()) {
                all.add(new Operation(
                        name + variant.options() + "." + Search.name(events),
                        (fixture, consumers) -> watch(fixture, consumers, route, variant, events)));
            }
        }
    }

    private static String call(
            Fixture fixture, Consumers consumers, Route route, ApiMethod method, Requests.Variant variant)
            throws Exception {
        var data = fixture.data();
        var options = variant.options();
        if (method.equals(ApiMethod.RANGE_BACKUP)) {
            fixture.startBackup();
        }
        var request = route.request(fixture, method, variant.build(data));
        if (method.equals(ApiMethod.LOCK) || method.equals(ApiMethod.CAMPAIGN)) {
            return queue(fixture, consumers, request);
        }
        if (method.equals(ApiMethod.OBSERVE)) {
            return consumers
                    .read(fixture, request, fixture::rewrite, tally -> tally.count("kv") > 0)
                    .summary();
        }
        if (method.equals(ApiMethod.HEALTH_WATCH)) {
            return consumers
                    .read(fixture, request, Consumers.Change.NONE, tally -> tally.count("") > 0)
                    .summary();
        }
        var result = consumers.read(fixture, request);
        var tally = result.tally();
        if (method.equals(ApiMethod.RANGE) || method.equals(ApiMethod.RANGE_STREAM)) {
            // As in etcd, a stream cannot sort or filter. The proxy needs a whole message in its heap.
            boolean refusable = method.equals(ApiMethod.RANGE_STREAM)
                    ? options.matches(".(sort|min|max)_.*")
                    : route == Route.PROXY;
            if (succeeded(result, refusable || consumers == Consumers.MANY)) {
                assertThat(tally.count("kvs")).as("keys").isEqualTo(options.contains("count_only") ? 0 : data.keys());
                assertThat(tally.valueBytes()).as("bytes").isEqualTo(options.contains("_only") ? 0 : data.liveBytes());
            }
        } else if (method.equals(ApiMethod.SNAPSHOT) && succeeded(result, consumers == Consumers.MANY)) {
            assertThat(tally.valueBytes()).as("bytes").isGreaterThan(data.writtenBytes());
        } else if (method.equals(ApiMethod.DELETE_RANGE) && consumers != Consumers.MANY && succeeded(result, true)) {
            assertThat(tally.valueBytes()).as("bytes").isEqualTo(options.contains("prev_kv") ? data.liveBytes() : 0);
        }
        return result.summary();
    }

    /** All keys of the data are earlier entries in the queue of the lock. The clients wait, and give up. */
    private static String queue(Fixture fixture, Consumers consumers, Callable<Responses> request) throws Exception {
        long before = fixture.revision();
        try (var clients = Closer.create()) {
            clients.register(request.call());
            fixture.await("the key of the lock", () -> fixture.revision() > before);
            for (int i = 0; consumers == Consumers.MANY && i < 10; i++) {
                clients.register(request.call());
            }
            fixture.probe();
        }
        return "queued";
    }

    private static String watch(
            Fixture fixture, Consumers consumers, Route route, Requests.Variant variant, Events events)
            throws Exception {
        var data = fixture.data();
        var create = WatchCreateRequest.parseFrom(variant.build(data).toByteString()).toBuilder()
                .setStartRevision(events == Events.PAST_WRITES ? 1 : fixture.revision() + 1);
        if (events == Events.PAST_DELETION) {
            fixture.deleteAll();
        }
        Consumers.Change change = switch (events) {
            case NEW_WRITES -> fixture::rewrite;
            case NEW_DELETION -> fixture::deleteAll;
            case PAST_WRITES, PAST_DELETION -> Consumers.Change.NONE;
        };
        boolean writes = events == Events.PAST_WRITES || events == Events.NEW_WRITES;
        var filters = create.getFiltersList();
        long puts = writes && !filters.contains(WatchCreateRequest.FilterType.NOPUT) ? data.puts() : 0;
        long deletions = writes ? data.deletions() : data.keys();
        long expected = puts + (filters.contains(WatchCreateRequest.FilterType.NODELETE) ? 0 : deletions);
        // Each value that is gone at the end was the previous value of one event.
        long previousBytes = switch (events) {
            case PAST_WRITES -> data.writtenBytes() - data.liveBytes();
            case NEW_WRITES -> data.writtenBytes();
            case PAST_DELETION, NEW_DELETION -> data.liveBytes();
        };
        var request = route.request(
                fixture,
                ApiMethod.WATCH,
                WatchRequest.newBuilder().setCreateRequest(create).build());
        var result = consumers.read(
                fixture, request, change, tally -> tally.count("created") > 0 && tally.count("events") >= expected);
        boolean exceedsProxy = route == Route.PROXY && !writes && create.getPrevKv();
        if (succeeded(result, exceedsProxy || consumers == Consumers.MANY)) {
            assertThat(result.tally().count("events")).as("events").isEqualTo(expected);
            assertThat(result.tally().valueBytes())
                    .as("bytes")
                    .isEqualTo((puts > 0 ? data.writtenBytes() : 0) + (create.getPrevKv() ? previousBytes : 0));
        }
        return result.summary();
    }

    private static boolean succeeded(Consumers.Result result, boolean refusable) {
        if (!refusable) {
            assertThat(result.error())
                    .as("the error of an operation that can be streamed")
                    .isEmpty();
        }
        return result.error().isEmpty();
    }
}
