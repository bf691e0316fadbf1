// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Futures;
import org.kvorum.env.sim.Simulation;
import org.kvorum.itests.support.Internals;

/**
 * The response messages that the client receives, in virtual time. The first byte chooses an operation. Each of its
 * calls gets the next message of the input, and a stream gets all. After the last message, the server denies all calls.
 * The operation must end with a result or a {@link KvorumException}, and must not log a stack trace.
 */
final class ResponsesTarget implements FuzzTarget {
    private static final String ENDPOINT = "server:1";
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Logger LOGGER = Logger.getLogger("org.kvorum.client");
    private static final List<Function<KvorumClient, CompletableFuture<?>>> OPERATIONS = List.of(
            client -> client.keyValue().get(Get.prefix("k")),
            client -> client.keyValue().put("k", "v"),
            client -> client.keyValue().delete(Delete.prefix("k")),
            client -> client.keyValue().txn(Txn.when().then(Put.of("k", "v"), Get.key("k"))),
            client -> client.namespace("namespace/").keyValue().txn(Txn.when().then(Put.of("k", "v"), Get.key("k"))),
            client -> client.keyValue().compact(1, false),
            client -> client.watch()
                    .watch(WatchRequest.prefix("k"), (revision, events) -> {})
                    .ended(),
            client -> client.namespace("namespace/")
                    .watch()
                    .watch(WatchRequest.key("k").from(1), (revision, events) -> {})
                    .ended(),
            client -> client.leases().hold(TTL),
            client -> client.leases().renew(1),
            client -> client.leases().revoke(1),
            client -> client.leases().state(1, true),
            client -> client.leases().all(),
            client -> client.locks().lock("k"),
            client -> PrefixCache.open(client, "k").thenCompose(PrefixCache::ended),
            client -> ServiceDiscovery.register(client, "k", "a:1", TTL),
            client -> client.cluster().members(),
            client -> client.cluster().addMember(List.of("http://a:1")),
            client -> client.auth().users(),
            client -> client.auth().permissionsOf("role"),
            client -> client.maintenance().alarms(),
            client -> client.maintenance().status(ENDPOINT),
            client -> client.maintenance().hashKv(ENDPOINT, 0),
            client -> client.maintenance().snapshot(ENDPOINT, OutputStream.nullOutputStream()));

    @Override
    public void run(byte[] input) {
        var in = new FuzzInput(input);
        var operation = OPERATIONS.get(in.u8() % OPERATIONS.size());
        var logged = new ArrayList<Throwable>();
        LOGGER.setFilter(record -> {
            if (record.getThrown() != null) {
                logged.add(record.getThrown());
            }
            return false;
        });
        var simulation = new Simulation(1);
        var loop = simulation.newEnvironment("client").newEventLoop("client", logged::add);
        var scheduler = Scheduler.of(loop, simulation::nanos, simulation.random());
        var client = Internals.call(
                KvorumClient.class, KvorumClient.builder().endpoints(ENDPOINT), "connect", new Server(scheduler, in));

        var result = operation.apply(client);
        assertThat(simulation.runUntil(result::isDone, Duration.ofHours(1)))
                .as("the operation ends")
                .isTrue();
        simulation.runFor(Duration.ofSeconds(4));
        client.shutdownNow();
        simulation.runUntilIdle();

        var outcome = result.handle((value, failure) -> failure == null ? value : Futures.unwrap(failure))
                .join();
        if (outcome instanceof Throwable failure) {
            // The client wraps the exceptions of its own bugs.
            assertThat(failure).isInstanceOf(KvorumException.class).message().doesNotStartWith("java.");
        }
        if (!logged.isEmpty()) {
            throw new AssertionError("an exception was logged", logged.get(0));
        }
    }

    private record Server(Scheduler scheduler, FuzzInput messages) implements MemberConnector {
        @Override
        public boolean usesTls(String endpoint) {
            return false;
        }

        @Override
        public CompletableFuture<List<List<SocketAddress>>> resolve(String endpoint) {
            return CompletableFuture.completedFuture(
                    List.of(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))));
        }

        @Override
        public CompletableFuture<Channel> connect(String endpoint, List<SocketAddress> addresses, boolean early) {
            return CompletableFuture.completedFuture(new Link(scheduler, messages));
        }
    }

    private record Link(Scheduler scheduler, FuzzInput messages) implements MemberConnector.Channel {
        @Override
        public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
            boolean isWatch = method.equals(ApiMethod.WATCH.path());
            scheduler.execute(() -> respond(responses, isWatch));
            return new RequestStream() {
                @Override
                public void next(Bytes request) {}

                @Override
                public void halfClosed() {}

                @Override
                public void cancelled() {}
            };
        }

        private void respond(ResponseStream responses, boolean isWatch) {
            if (!messages.hasMore()) {
                responses.fail(new RpcException(StatusCode.PERMISSION_DENIED, "the input has ended"));
                return;
            }
            try {
                responses.send(Bytes.wrap(messages.take(messages.u16())));
            } catch (RuntimeException e) {
                // as a connection does
                responses.fail(Errors.status(e));
                return;
            }
            if (isWatch) {
                scheduler.execute(() -> respond(responses, true));
            } else {
                responses.complete();
            }
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public CompletableFuture<String> unusable() {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> closed() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void probe() {}

        @Override
        public void shutDown() {}

        @Override
        public void abort(KvorumException reason) {}
    }

    @Override
    public long allowedBytes(byte[] input) {
        // Two bytes are the response to a whole call.
        return (512 << 10) + 16_384L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var entry = new WireWriter(32)
                .string(1, "k")
                .varint(2, 2)
                .varint(3, 2)
                .string(5, "v")
                .toBytes();
        var range = response().bytes(2, entry).varint(4, 1).toBytes();
        var txn = response()
                .bool(2, true)
                .message(3, op -> op.bytes(2, response().toBytes()))
                .message(3, op -> op.bytes(1, range))
                .toBytes();
        var lease = response().varint(2, 7).varint(3, 10).toBytes();
        var created = response().bool(3, true).toBytes();
        var changed = response().message(11, event -> event.bytes(2, entry)).toBytes();
        var compacted = response().bool(4, true).varint(5, 9).toBytes();
        var conversations = List.of(
                List.of(range, created, changed, compacted, range),
                List.of(txn),
                List.of(created, changed, compacted),
                List.of(lease, txn, created, changed),
                List.of(response().varint(3, Long.MAX_VALUE).toBytes()),
                List.of(response().varint(3, -1).toBytes()));
        return IntStream.range(0, OPERATIONS.size())
                .boxed()
                .flatMap(operation -> conversations.stream().map(messages -> input(operation, messages)))
                .toList();
    }

    private static WireWriter response() {
        return new WireWriter(64).message(1, header -> header.varint(1, 1).varint(3, 2));
    }

    private static byte[] input(int operation, List<Bytes> messages) {
        var input = Bytes.of((byte) operation);
        for (var message : messages) {
            input = input.concat(Bytes.of((byte) 0, (byte) message.length())).concat(message);
        }
        return input.toByteArray();
    }
}
