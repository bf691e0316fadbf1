// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.warmup;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.text.HostPort;

/**
 * Sends the requests of a {@link TrainingRun}, one after the other. The field numbers are those of etcd's
 * {@code rpc.proto}.
 *
 * @param url a URL of a member
 */
record TrainingClient(URI url) {
    /** How often each common request is sent, so that the JVM compiles its methods. */
    static final int ROUNDS = 300;

    private static final Bytes VALUE = Bytes.utf8("v".repeat(256));
    private static final int LARGE_VALUE_BYTES = 10_000;
    private static final int LARGE_VALUES = 120;
    private static final int HUGE_VALUE_BYTES = 1_000_000;
    private static final long LEASE = 1;
    private static final long RETRY_MILLIS = 50;

    /** Waits until a request succeeds. On a busy machine, a member listens before its cluster is ready. */
    TrainingClient whenReady() throws InterruptedException {
        while (true) {
            try (var calls = new GrpcCalls(connect())) {
                calls.call("KV/Range", keyed(0));
                return this;
            } catch (IOException e) {
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    /** Writes keys and reads them again. */
    void putAndGet() throws IOException {
        try (var calls = new GrpcCalls(connect())) {
            repeat(i -> {
                calls.call("KV/Put", keyed(i).bytes(2, VALUE));
                calls.call("KV/Range", keyed(i));
            });
        }
    }

    /** Reads keys. After a restart, they come from the storage engine. */
    void get() throws IOException {
        try (var calls = new GrpcCalls(connect())) {
            repeat(i -> calls.call("KV/Range", keyed(i)));
        }
    }

    /** Changes watched keys with transactions and keeps a lease alive; then calls the other common methods once. */
    void updateWatchedKeys() throws IOException {
        try (var calls = new GrpcCalls(connect())) {
            calls.ask(
                    calls.open("Watch/Watch"),
                    message().bytes(1, allKeys().bool(6, true).toBytes()));
            calls.call("Lease/LeaseGrant", message().varint(1, 600).varint(2, LEASE));
            int keepAlive = calls.open("Lease/LeaseKeepAlive");
            repeat(i -> {
                calls.call("KV/Txn", update(i / 4));
                calls.ask(keepAlive, message().varint(1, LEASE));
            });
            calls.call("KV/Range", allKeys());
            calls.call("KV/DeleteRange", keyed(0));
            calls.call("Lease/LeaseRevoke", message().varint(1, LEASE));
            calls.call("Maintenance/Status", message());
            calls.call("Cluster/MemberList", message());
        }
    }

    /** Creates watches that have missed events, and cancels them. */
    void createWatches() throws IOException {
        try (var calls = new GrpcCalls(connect())) {
            int watches = calls.open("Watch/Watch");
            repeat(i -> {
                calls.ask(
                        watches,
                        message()
                                .bytes(1, keyed(i).varint(3, 1).varint(7, i + 1).toBytes()));
                calls.call("KV/DeleteRange", keyed(ROUNDS));
                calls.ask(watches, message().message(2, cancel -> cancel.varint(1, i + 1)));
            });
        }
    }

    /** Grants and revokes leases with a key each. */
    void leases() throws IOException {
        try (var calls = new GrpcCalls(connect())) {
            repeat(i -> {
                calls.call("Lease/LeaseGrant", message().varint(1, 600).varint(2, i + 1));
                calls.call("KV/Put", keyed(ROUNDS).varint(3, i + 1));
                calls.call("Lease/LeaseRevoke", message().varint(1, i + 1));
            });
        }
    }

    /** Writes and reads values of many frames, on a new connection each. Most are 100 kB, to need little memory. */
    void hugeValues() throws IOException {
        repeat(i -> {
            try (var calls = new GrpcCalls(connect())) {
                var value = Bytes.wrap(new byte[i % 50 == 0 ? HUGE_VALUE_BYTES : HUGE_VALUE_BYTES / 10]);
                calls.call("KV/Put", keyed(ROUNDS).bytes(2, value));
                calls.callToEnd("KV/Range", keyed(ROUNDS));
            }
        });
    }

    /** Sends health probes to a peer URL. They are most of the work of an idle cluster. */
    void probe(PeerClient peers) throws IOException {
        var sender = MemberHealth.unmeasured(1, 1, 1);
        repeat(i -> peers.probe(url.toString(), sender, 1500, Duration.ofMinutes(1))
                .toCompletableFuture()
                .join());
    }

    /** Writes enough large values for each kind of long response. */
    void largeValues() throws IOException {
        var value = Bytes.wrap(new byte[LARGE_VALUE_BYTES]);
        try (var calls = new GrpcCalls(connect())) {
            for (int i = 0; i < LARGE_VALUES; i++) {
                calls.call("KV/Put", keyed(i).bytes(2, value));
            }
            calls.call("KV/Range", allKeys().varint(3, LARGE_VALUES / 2));
            for (var method : List.of("KV/Range", "KV/RangeStream")) {
                calls.callToEnd(method, allKeys());
            }
            for (var method : List.of("Maintenance/HashKV", "Maintenance/Snapshot")) {
                calls.callToEnd(method, message());
            }
        }
    }

    private interface Requests {
        void send(int round) throws IOException;
    }

    private void repeat(Requests requests) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            requests.send(round);
        }
    }

    /** Returns a transaction that writes a key if its revision is greater than 0, and reads it otherwise. */
    private static WireWriter update(int key) {
        var put = keyed(key).bytes(2, VALUE).toBytes();
        return message()
                .message(
                        1,
                        compare -> compare.varint(1, 1)
                                .varint(2, 2)
                                .string(3, key(key))
                                .varintPresent(6, 0))
                .message(2, success -> success.bytes(2, put))
                .message(3, failure -> failure.bytes(1, keyed(key).toBytes()));
    }

    private static WireWriter allKeys() {
        return message().string(1, "keys/").string(2, "keys0");
    }

    private static WireWriter keyed(int key) {
        return message().string(1, key(key));
    }

    private static String key(int number) {
        return "keys/" + number;
    }

    private static WireWriter message() {
        return new WireWriter(2 * VALUE.length());
    }

    /** Writes and reads a key through the JSON gateway, and requests what a monitoring system does. */
    void http(int rounds) throws IOException {
        var key = "{\"key\":\"aw==\"";
        for (int round = 0; round < rounds; round++) {
            http("POST /v3/kv/put", key + ",\"value\":\"" + "dnZ2".repeat(64) + "\"}");
            http("POST /v3/kv/range", key + "}");
            http("GET /health", "");
            if (round % 10 == 0) {
                http("GET /metrics", "");
            }
        }
    }

    private void http(String target, String body) throws IOException {
        try (var socket = connect()) {
            var request = target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            if (!response.startsWith("HTTP/1.1 200")) {
                throw new IOException(target + " has failed: " + response);
            }
        }
    }

    private Socket connect() throws IOException {
        var address = HostPort.parse(url.getAuthority());
        var sockets = url.getScheme().equals("https") ? TrustAll.sockets() : SocketFactory.getDefault();
        var socket = sockets.createSocket(address.host(), address.port());
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** Accepts the certificate that the member has just created for itself. */
    private static final class TrustAll implements X509TrustManager {
        static SocketFactory sockets() throws IOException {
            try {
                var context = SSLContext.getInstance("TLS");
                context.init(null, new TrustManager[] {new TrustAll()}, null);
                return context.getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String kind) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
