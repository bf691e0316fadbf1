// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;

/** Members, proxies and clients, which are closed together. */
final class ProxyFixture implements AutoCloseable {
    private final Deque<Runnable> open = new ArrayDeque<>();
    final List<KvorumServer> members;

    ProxyFixture(Path directory, int size) {
        this(directory, size, "max-concurrent-streams", "4294967295");
    }

    /** Starts members with one more flag. */
    ProxyFixture(Path directory, int size, String flag, String value) {
        var configs = IntStream.range(0, size)
                .mapToObj(i -> KvorumConfig.in(directory.resolve("m" + i))
                        .name("m" + i)
                        .engine("memory")
                        .flag(flag, value))
                .toList();
        members = KvorumServer.startAll(size == 1 ? configs : KvorumConfig.together(configs));
        members.forEach(member -> open.push(member::close));
    }

    /** Starts a proxy in front of all members. */
    Proxy proxy(String... flags) throws IOException {
        var all = new ArrayList<>(List.of("--listen-addr=127.0.0.1:0", "--endpoints=" + endpoints()));
        all.addAll(Arrays.asList(flags));
        var command = command(all);
        var proxy = command.open();
        open.push(proxy::close);
        return proxy;
    }

    static GrpcProxyCommand command(List<String> words) {
        try {
            return new GrpcProxyCommand(
                    new WordReader(GrpcProxyCommand.command().flags())
                            .read(words)
                            .values());
        } catch (CommandFailure e) {
            throw new AssertionError(e);
        }
    }

    String endpoints() {
        return String.join(
                ",",
                members.stream()
                        .map(member -> member.clientEndpoint().toString())
                        .toList());
    }

    static int port(Proxy proxy) {
        return ((InetSocketAddress) proxy.addresses().get(0)).getPort();
    }

    ManagedChannel client(Proxy proxy) {
        return client(port(proxy));
    }

    ManagedChannel client(KvorumServer member) {
        return client(member.clientEndpoint().getPort());
    }

    private ManagedChannel client(int port) {
        // without a limit, as in clients of etcd: all events that are there at once can be in one message
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        open.push(channel::shutdownNow);
        return channel;
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static void put(ManagedChannel client, String key, String value) {
        KVGrpc.newBlockingStub(client)
                .put(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .build());
    }

    /** Returns the value of a key; an empty text if it is missing. */
    static String get(ManagedChannel client, String key, boolean serializable) {
        var pairs = KVGrpc.newBlockingStub(client)
                .range(RangeRequest.newBuilder()
                        .setKey(bytes(key))
                        .setSerializable(serializable)
                        .build())
                .getKvsList();
        return pairs.isEmpty() ? "" : pairs.get(0).getValue().toStringUtf8();
    }

    static HttpResponse<String> page(int port, String path) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString(UTF_8));
    }

    /** Returns the value of a metric without labels. */
    static double metric(int port, String page, String name) throws IOException, InterruptedException {
        return page(port, page)
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        while (!open.isEmpty()) {
            open.pop().run();
        }
    }
}
