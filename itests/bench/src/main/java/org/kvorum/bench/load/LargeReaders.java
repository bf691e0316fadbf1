// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;

/**
 * Clients that repeatedly read all keys with a prefix until they are closed. Of ten clients, four read by gRPC and four
 * by the JSON gateway; two delete a part of their own, with its previous values, and write it again. The responses are
 * only counted.
 */
public final class LargeReaders implements AutoCloseable {
    private static final int KINDS = 5;
    private static final int OWN_KEYS = 20;

    private final Links links;
    private final List<Thread> threads = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String gateway;
    private final String prefix;
    private final Values values;
    private final AtomicLong answers = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean closed;

    /**
     * Starts reading.
     *
     * @param values the values that deleting clients write again
     */
    public LargeReaders(InetSocketAddress server, String prefix, Values values, int clients) {
        this.gateway = "http://" + server.getHostString() + ":" + server.getPort() + "/v3/kv/";
        this.prefix = prefix;
        this.values = values;
        int grpc = (2 * clients + KINDS - 1) / KINDS;
        this.links = Links.open(List.of(server), grpc, 1);
        links.all().forEach(link -> link.loop().execute(() -> new GrpcRead(link).next()));
        for (int i = grpc; i < clients; i++) {
            var own = prefix + "own" + i + "/";
            boolean deletes = i % KINDS == KINDS - 1;
            var thread = new Thread(() -> repeat(deletes ? () -> replace(own) : this::read), "reader " + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    /** Returns the counters for the report. */
    public Map<String, Long> notes() {
        return new TreeMap<>(Map.of(
                "large answers",
                answers.get(),
                "large answers that failed",
                failures.get(),
                "MB read",
                bytes.get() >> 20));
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(Thread::interrupt);
        links.close();
    }

    /** A request that a thread repeats. */
    private interface Request {
        void send() throws IOException, InterruptedException;
    }

    private void repeat(Request request) {
        while (!closed) {
            try {
                request.send();
            } catch (IOException failed) {
                count(false);
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    private void count(boolean good) {
        if (!closed) {
            (good ? answers : failures).incrementAndGet();
        }
    }

    private void read() throws IOException, InterruptedException {
        count(post("range", interval(prefix)));
    }

    private void replace(String own) throws IOException, InterruptedException {
        var random = new SplittableRandom(own.hashCode());
        for (int i = 0; i < OWN_KEYS; i++) {
            post("put", "\"key\":\"" + base64(own + i) + "\",\"value\":\"" + values.base64(random) + "\"");
        }
        count(post("deleterange", interval(own) + ",\"prev_kv\":true"));
    }

    private boolean post(String method, String fields) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(gateway + method))
                .POST(HttpRequest.BodyPublishers.ofString("{" + fields + "}"))
                .build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (var body = response.body()) {
            var piece = new byte[1 << 16];
            for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
                bytes.addAndGet(length);
            }
        }
        return response.statusCode() == 200;
    }

    private static String interval(String prefix) {
        return "\"key\":\"" + base64(prefix) + "\",\"range_end\":\"" + base64(end(prefix)) + "\"";
    }

    /** Returns the end of the interval for the prefix, whose last character must be a normal one. */
    private static String end(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private final class GrpcRead extends Call {
        private final Link link;

        GrpcRead(Link link) {
            this.link = link;
        }

        void next() {
            link.whenUp(connection -> {
                connection.unary(this, Method.RANGE, this::write);
                connection.flush();
            });
        }

        private void write(ByteBuf out) {
            int field = 1;
            for (var text : Arrays.asList(prefix, end(prefix))) {
                var encoded = text.getBytes(StandardCharsets.UTF_8);
                Wire.head(out, field++, encoded.length);
                out.writeBytes(encoded);
            }
        }

        @Override
        protected boolean wantsPieces() {
            return true;
        }

        @Override
        protected void onMessage(ByteBuf in, int offset, int length) {
            bytes.addAndGet(length);
        }

        @Override
        protected void onClosed(int grpcStatus, String message) {
            count(grpcStatus == GrpcStatus.OK);
            if (!closed) {
                link.loop().execute(this::next);
            }
        }
    }
}
