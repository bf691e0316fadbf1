// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.Frames;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.call.ServerErrors;
import org.kvorum.http.call.WebExchange;

final class Http2ConnectionTest {
    private static final Map<String, String> NONE = Map.of();

    private final List<Call> calls = new ArrayList<>();
    private final List<WebExchange> pages = new ArrayList<>();
    private final Events pageEvents = new Events();
    private final Client client = client(Client.LIMITS);

    private Client client(GrpcLimits limits) {
        return client(limits, new ConnectionMemory(new MemoryBudget.Pool(1L << 30), new ServerErrors(""), () -> 0));
    }

    private Client client(GrpcLimits limits, ConnectionMemory memory) {
        return new Client(this::begin, this::page, limits, memory);
    }

    private CallEvents begin(CallTransport exchange) {
        var call = new Call(exchange);
        calls.add(call);
        exchange.request(1);
        return call;
    }

    private CallEvents page(WebExchange request) {
        pages.add(request);
        return pageEvents;
    }

    /** A call that answers nothing by itself. */
    private static final class Call extends Events {
        final CallTransport exchange;

        Call(CallTransport exchange) {
            this.exchange = exchange;
        }
    }

    private static class Events implements CallEvents {
        final List<Bytes> messages = new ArrayList<>();
        final List<String> events = new ArrayList<>();

        @Override
        public void onMessage(InboundMessage message) {
            messages.add(message.message());
            events.add(message.refusal() == null ? "message" : message.refusal().text());
        }

        @Override
        public void onHalfClose() {
            events.add("half-close");
        }

        @Override
        public void onCancel() {
            events.add("cancel");
        }

        @Override
        public void onComplete() {
            events.add("complete");
        }

        @Override
        public void onReady() {
            events.add("ready");
        }
    }

    private Call call(int index) {
        return calls.get(index);
    }

    private List<String> sent() {
        client.channel.runPendingTasks();
        return client.frames();
    }

    @Test
    void answersACallWithThreeFrames() throws Exception {
        client.open(1, NONE);
        client.send(Client.message(1, new byte[] {7}, Frames.END_STREAM));

        call(0).exchange.respond(Bytes.of((byte) 8, (byte) 9));

        assertThat(sent()).containsExactly("1 200", "1 data 7", "1  status 0 end");
        assertThat(call(0).messages).containsExactly(Bytes.of((byte) 7));
        assertThat(call(0).events).containsExactly("message", "half-close", "complete");
        assertThat(call(0).exchange.method()).isEqualTo("x.Y/Z");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 1000, 100_000})
    void acceptsFramesInAnyPieces(int pieceBytes) throws Exception {
        var random = new Random(pieceBytes);
        var stream = Unpooled.buffer();
        var expected = new ArrayList<Bytes>();
        for (int i = 0; i < 20; i++) {
            var message = new byte[random.nextInt(i == 10 ? 300_000 : 300)];
            random.nextBytes(message);
            expected.add(Bytes.wrap(message));
            stream.writeBytes(client.head(2 * i + 1, Map.of("n", "" + i)));
            stream.writeBytes(Client.message(2 * i + 1, message, Frames.END_STREAM));
        }
        int piece = Math.max(pieceBytes, stream.readableBytes() / 50_000);

        while (stream.isReadable()) {
            client.send(stream.readBytes(Math.min(piece, stream.readableBytes())));
        }

        assertThat(calls)
                .hasSize(20)
                .allSatisfy(call -> assertThat(call.events).containsExactly("message", "half-close"));
        assertThat(calls).extracting(call -> call.messages.get(0)).isEqualTo(expected);
    }

    @Test
    void sendsOnlyWhatTheWindowsAllow() throws Exception {
        client.setting(Frames.SETTING_WINDOW_BYTES, 1_000);
        client.open(1, NONE);
        client.open(3, NONE);
        call(0).exchange.respond(Bytes.wrap(new byte[100_000]));
        call(1).exchange.respond(Bytes.wrap(new byte[10]));
        assertThat(sent())
                .containsExactly("1 200", "1 data 1000", "3 200", "3 data 15", "3  status 0 end", "3 reset 0");

        client.number(Frames.WINDOW_UPDATE, 1, 500);
        assertThat(sent()).containsExactly("1 data 500");

        client.setting(Frames.SETTING_WINDOW_BYTES, 200_000);
        sent();
        assertThat(client.dataBytes).as("the window of the connection").isEqualTo(65_535);
        assertThat(call(0).events).isEmpty();

        client.number(Frames.WINDOW_UPDATE, 0, 1 << 20);
        assertThat(sent()).endsWith("1  status 0 end", "1 reset 0");
        assertThat(client.dataBytes).isEqualTo(100_005 + 15);
    }

    @Test
    void sharesTheConnectionBetweenLargeResponses() throws Exception {
        client.number(Frames.WINDOW_UPDATE, 0, 1 << 20);
        client.setting(Frames.SETTING_WINDOW_BYTES, 1 << 20);
        client.open(1, NONE);
        client.open(3, NONE);
        call(0).exchange.respond(Bytes.wrap(new byte[300_000]));
        call(1).exchange.respond(Bytes.wrap(new byte[300_000]));

        var frames = sent();

        assertThat(frames.indexOf("3 200")).isLessThan(frames.indexOf("1  status 0 end"));
    }

    @Test
    void joinsTheMessagesOfAStream() throws Exception {
        client.open(1, NONE);
        for (int i = 0; i < 10; i++) {
            call(0).exchange.send(Bytes.utf8("ev"), Bytes.utf8("ent"));
        }

        assertThat(sent()).containsExactly("1 200", "1 data 100");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 8, 100})
    void writesAMessageOfTwoPartsInAnyPieces(int pieceBytes) throws Exception {
        client.open(1, NONE);
        var text = Bytes.utf8("-abc-defg-");
        var output = OutboundItem.message((Http2Stream) call(0).exchange, text.slice(1, 4), text.slice(5, 9));
        var out = new GatheringOutput(1);
        while (output.remaining() > 0) {
            assertThat(output.write(out, pieceBytes)).isBetween(1, pieceBytes);
        }

        assertThat(Bytes.wrap(out.frames.array(), 0, out.frames.length())).isEqualTo(Bytes.utf8("\0\0\0\0\7abcdefg"));
    }

    @Test
    void tellsWhenAStreamHasRoomAgain() throws Exception {
        client.open(1, NONE);
        var exchange = call(0).exchange;
        exchange.readyBytes(1_000);
        exchange.begin(70_000);
        exchange.part(Unpooled.directBuffer().writeZero(70_000));
        assertThat(exchange.isReady()).isFalse();
        sent();
        assertThat(exchange.isReady()).as("the window is smaller").isFalse();

        client.number(Frames.WINDOW_UPDATE, 0, 10_000);
        client.number(Frames.WINDOW_UPDATE, 1, 10_000);

        assertThat(exchange.isReady()).isTrue();
        assertThat(call(0).events).containsExactly("ready");
    }

    /** Otherwise, a client that sends without reading would fill the memory. */
    @Test
    void holdsMessagesBackUntilTheyAreRequested() throws Exception {
        client.open(1, NONE);
        for (int i = 0; i < 3; i++) {
            client.send(Client.message(1, new byte[300_000], 0));
        }
        assertThat(call(0).events).containsExactly("message");

        call(0).exchange.request(1);
        client.channel.runPendingTasks();
        assertThat(call(0).events).containsExactly("message", "message");

        client.send(Client.message(1, new byte[1 << 20], 0));
        assertThat(sent()).containsExactly("leave after 1 for 3 a stream exceeded its flow-control window");
        assertThat(call(0).events).endsWith("cancel");
    }

    @Test
    void refusesMessagesThatAreTooLargeWithoutReadingThem() throws Exception {
        client.open(1, NONE);
        client.frame(Frames.DATA, 0, 1, 0, 0, 0x40, 0, 0);
        client.send(Client.message(1, new byte[100], 0));

        assertThat(call(0).events).containsExactly("grpc: received message larger than max (4194304 vs. 2097152)");
    }

    /** The client announces large messages, or sends them without an end. */
    @ParameterizedTest
    @ValueSource(ints = {10, 30_000, 150_000})
    void refusesUnfinishedCallsThatWouldFillTheHeap(int bytes) throws Exception {
        var memory = new ConnectionMemory(new MemoryBudget.Pool(1 << 20), new ServerErrors(""), () -> 0);
        var small = client(Client.LIMITS, memory);
        var attacker = client(Client.LIMITS, memory);
        for (int stream = 1; stream < 2_000; stream += 2) {
            attacker.open(stream, NONE);
            attacker.frame(Frames.DATA, 0, stream, 0, 0, 0x10, 0, 0);
            for (int sent = 0; sent < bytes; sent += 10_000) {
                attacker.frame(Frames.DATA, 0, stream, new int[Math.min(bytes, 10_000)]);
            }
        }
        assertThat(calls).hasSizeLessThan(900);

        small.open(1, NONE);
        small.send(Client.message(1, new byte[1_000], Frames.END_STREAM));
        assertThat(call(calls.size() - 1).events).containsExactly("message", "half-close");

        var unused = attacker.channel.close();
        int before = calls.size();
        attacker = client(Client.LIMITS, memory);
        attacker.open(1, NONE);
        attacker.send(Client.message(1, new byte[500_000], Frames.END_STREAM));
        assertThat(call(before).events).containsExactly("message", "half-close");
    }

    @Test
    void limitsTheAnswersThatAClientDoesNotRead() throws Exception {
        var slow = client(
                Client.LIMITS, new ConnectionMemory(new MemoryBudget.Pool(1 << 20), new ServerErrors(""), () -> 0));
        slow.setting(Frames.SETTING_WINDOW_BYTES, 0);
        for (int i = 0; i < 300; i++) {
            slow.open(2 * i + 1, NONE);
            if (i < calls.size()) {
                call(i).exchange.respond(Bytes.wrap(new byte[10_000]));
                slow.channel.runPendingTasks();
            }
        }
        assertThat(calls).hasSizeBetween(50, 110);
        assertThat(slow.frames())
                .contains("599 200 status 8 " + new ServerErrors("").noMemory().text() + " end");

        int before = calls.size();
        slow.number(Frames.WINDOW_UPDATE, 0, 1 << 20);
        slow.setting(Frames.SETTING_WINDOW_BYTES, 1 << 20);
        slow.open(1_001, NONE);
        assertThat(calls).hasSize(before + 1);
    }

    @Test
    void disconnectsAClientThatDoesNotReadItsStreams() throws Exception {
        var slow = client(
                Client.LIMITS, new ConnectionMemory(new MemoryBudget.Pool(1 << 20), new ServerErrors(""), () -> 0));
        slow.setting(Frames.SETTING_WINDOW_BYTES, 0);
        slow.open(1, NONE);
        for (int i = 0; i < 20; i++) {
            call(0).exchange.send(Bytes.EMPTY, Bytes.wrap(new byte[100_000]));
            slow.channel.runPendingTasks();
        }

        assertThat(slow.frames()).containsExactly("leave after 1 for 11 the client does not read its responses");
        assertThat(call(0).events).containsExactly("cancel");
    }

    /** The messages are slices of a long array, and the client takes all but the last byte of the first one. */
    @ParameterizedTest
    @ValueSource(ints = {10, 2_000, 300_000})
    void chargesAMessageWhatItKeepsUntilItIsDropped(int bytes) throws Exception {
        var memory = new ConnectionMemory(new MemoryBudget.Pool(1L << 30), new ServerErrors(""), () -> 0);
        var slow = client(Client.LIMITS, memory);
        slow.number(Frames.WINDOW_UPDATE, 0, 1 << 30);
        slow.setting(Frames.SETTING_WINDOW_BYTES, bytes + 4);
        slow.open(1, NONE);
        int count = 1 + 100_000 / bytes;
        var array = Bytes.wrap(new byte[4 << 20]);
        for (int i = 0; i < count; i++) {
            call(0).exchange.send(Bytes.EMPTY, array.slice(0, bytes));
        }
        slow.channel.runPendingTasks();
        long kept = count * (bytes + (long) ConnectionMemory.MESSAGE_BYTES);
        assertThat(memory.responseBytes()).isEqualTo(kept);
        assertThat(call(0).exchange.isReady()).isEqualTo(count == 1);

        slow.number(Frames.WINDOW_UPDATE, 1, 1 << 20);
        assertThat(memory.responseBytes()).isZero();
        assertThat(call(0).exchange.isReady()).isTrue();
    }

    /**
     * A burst of messages waits for sockets that take little at once, as on a real network. Short ones reserve their
     * memory, as reads do. Long ones do not, like those that a proxy relays.
     */
    @ParameterizedTest
    @CsvSource({"5000, 170", "30000, 170", "60000, 170", "100000, 66", "200000, 66", "400000, 66", "1000000, 66"})
    void disconnectsNoClientOfABurstThatFits(int bytes, int percentOfPool) throws Exception {
        var random = new Random(bytes);
        var pool = new MemoryBudget.Pool(16 << 20);
        var memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);
        // The second burst finds out whether the first has released everything.
        for (int burst = 0; burst < 2; burst++) {
            var expectedBytes = new LinkedHashMap<Client, Integer>();
            for (long total = 0; total < pool.bytesMax() * percentOfPool / 100; ) {
                var slow = new Client(this::begin, this::page, Client.LIMITS, channel -> memory.account(channel));
                memory.account(slow.channel).trust();
                slow.channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(64 * 1024, 256 * 1024));
                slow.number(Frames.WINDOW_UPDATE, 0, 1 << 30);
                slow.setting(Frames.SETTING_WINDOW_BYTES, 1 << 30);
                slow.socketBytes = random.nextInt(100_000);
                calls.clear();
                slow.open(1, NONE);
                int messages = 1 + (100_000 + random.nextInt(150_000)) / bytes;
                var exchange = call(0).exchange;
                var output = memory.account(slow.channel).output();
                for (int i = 0; i < messages; i++) {
                    var _ = output.reserve(bytes < 100_000 ? bytes : 0, false).thenAccept(release -> {
                        exchange.send(Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
                        release.run();
                    });
                }
                slow.channel.runPendingTasks();
                expectedBytes.put(slow, messages * (5 + bytes));
                total += messages * (5L + bytes);
                assertThat(memory.responseBytes()).isLessThan(pool.bytesMax() / 3 * 4);
            }
            assertThat(pool.used()).isLessThan(pool.bytesMax());
            var readers = new ArrayList<Client>();
            for (var slow : expectedBytes.keySet()) {
                slow.channel.runPendingTasks();
                assertThat(slow.channel.isOpen()).isTrue();
                if (random.nextInt(4) > 0) {
                    readers.add(slow);
                } else {
                    slow.channel.finishAndReleaseAll();
                }
            }
            while (memory.responseBytes() > 0) {
                for (var slow : readers) {
                    slow.socketBytes = Long.MAX_VALUE;
                    slow.channel.flush();
                    slow.pass(Duration.ofMillis(100));
                    slow.frames();
                }
            }
            for (var slow : readers) {
                assertThat(slow.dataBytes).isEqualTo(expectedBytes.get(slow));
                slow.channel.finishAndReleaseAll();
            }
            assertThat(pool.used() + memory.responseBytes()).isZero();
        }
    }

    /** Direct memory is limited too. */
    @Test
    void limitsTheBytesThatWaitInChannels() throws Exception {
        var pool = new MemoryBudget.Pool(1 << 20);
        var memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);
        var frozen = new ArrayList<Client>();
        for (int i = 0; i < 50; i++) {
            var next = new Client(this::begin, this::page, Client.LIMITS, channel -> memory.account(channel));
            memory.account(next.channel).trust();
            next.socketBytes = 0;
            next.open(1, NONE);
            call(i).exchange.send(Bytes.EMPTY, Bytes.wrap(new byte[60_000]));
            frozen.add(next);
            frozen.forEach(each -> each.channel.runPendingTasks());
        }
        assertThat(frozen).filteredOn(each -> each.channel.isOpen()).hasSizeBetween(20, 24);
        frozen.forEach(each -> each.channel.finishAndReleaseAll());
    }

    /** Otherwise the client would miss a message without an error, or wait for ever. */
    @ParameterizedTest
    @ValueSource(ints = {10, 30_000, 300_000})
    void closesAConnectionWhoseOutputGetsNoBuffer(int bytes) throws Exception {
        // Its backlog keeps the buffer that the connections of a thread share.
        var frozen = client(Client.LIMITS);
        frozen.socketBytes = 0;
        frozen.frame(Frames.PING, 0, 0, new int[8]);
        client.number(Frames.WINDOW_UPDATE, 0, 1 << 30);
        client.setting(Frames.SETTING_WINDOW_BYTES, 1 << 30);
        client.open(1, NONE);
        client.channel.config().setAllocator(new AbstractByteBufAllocator() {
            @Override
            protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
                return Unpooled.buffer(capacity, capacityMax);
            }

            @Override
            protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
                throw new OutOfMemoryError("no direct memory");
            }

            @Override
            public boolean isDirectBufferPooled() {
                return false;
            }
        });

        call(0).exchange.send(Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
        assertThatThrownBy(client.channel::runPendingTasks).hasMessage("no direct memory");
        frozen.channel.finishAndReleaseAll();

        assertThat(client.channel.isOpen()).isFalse();
    }

    /** TLS delays the end of a connection, until the client has read its last message. */
    @Test
    void dropsTheOutputOfAConnectionThatIsBeingClosed() throws Exception {
        var slow = client(
                Client.LIMITS, new ConnectionMemory(new MemoryBudget.Pool(1 << 20), new ServerErrors(""), () -> 0));
        slow.channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext ctx, ChannelPromise promise) {}
        });
        slow.setting(Frames.SETTING_WINDOW_BYTES, 0);
        slow.open(1, NONE);
        for (int i = 0; i < 2; i++) {
            var content = Unpooled.wrappedBuffer(new byte[2 << 20]);
            call(0).exchange.send(List.of(content));
            slow.channel.runPendingTasks();
            assertThat(content.refCnt()).isZero();
        }
    }

    @Test
    void cancelsACallThatTheClientHasReset() throws Exception {
        client.open(1, NONE);
        client.number(Frames.RST_STREAM, 1, 8);
        call(0).exchange.respond(Bytes.EMPTY);

        assertThat(call(0).events).containsExactly("cancel");
        assertThat(sent()).isEmpty();
    }

    @Test
    void cancelsCallsAtTheirDeadline() throws Exception {
        client.open(1, Map.of("grpc-timeout", "3S"));
        client.open(3, Map.of("grpc-timeout", "200m"));
        client.open(5, NONE);

        client.pass(Duration.ofMillis(201));
        assertThat(sent()).containsExactly("3 200 status 4 context deadline exceeded end", "3 reset 0");

        client.pass(Duration.ofMillis(2_800));
        assertThat(sent()).containsExactly("1 200 status 4 context deadline exceeded end", "1 reset 0");
        assertThat(calls)
                .extracting(call -> call.events)
                .containsExactly(List.of("cancel"), List.of("cancel"), List.of());
    }

    @Test
    void letsTheClientEndACallWhoseDeadlinePassesInTheMiddleOfAMessage() throws Exception {
        client.setting(Frames.SETTING_WINDOW_BYTES, 1_000);
        client.open(1, Map.of("grpc-timeout", "200m"));
        client.open(3, Map.of("grpc-timeout", "200m"));
        call(0).exchange.respond(Bytes.wrap(new byte[10_000]));
        call(1).exchange.send(Bytes.wrap(new byte[995]), Bytes.EMPTY);
        assertThat(sent()).contains("1 data 1000", "3 data 1000");

        client.pass(Duration.ofMillis(201));
        assertThat(sent()).containsExactly("3  status 4 context deadline exceeded end", "3 reset 0");
        assertThat(call(0).events).isEmpty();

        client.pass(Duration.ofMillis(2_001));
        assertThat(sent()).containsExactly("1 reset 8");
        assertThat(call(0).events).containsExactly("cancel");
    }

    /** Clients without a limit of their own send the largest number. */
    @Test
    void acceptsTheLongestTimeout() throws Exception {
        client.open(1, Map.of("grpc-timeout", "99999999H"));
        client.open(3, Map.of("grpc-timeout", "1S"));
        client.pass(Duration.ofSeconds(2));

        assertThat(sent()).containsExactly("3 200 status 4 context deadline exceeded end", "3 reset 0");
        assertThat(call(0).events).isEmpty();
    }

    @Test
    void refusesMoreCallsThanAllowed() throws Exception {
        var limited = client(new GrpcLimits(100, 2, Duration.ofSeconds(5), Duration.ZERO, Duration.ofSeconds(20)));
        for (int stream = 1; stream < 7; stream += 2) {
            limited.open(stream, NONE);
        }

        assertThat(limited.frames()).containsExactly("5 reset 7");
        assertThat(calls).hasSize(2);
    }

    @Test
    void answersPingsUnlessThereAreTooMany() {
        for (int i = 1; i <= 4; i++) {
            client.frame(Frames.PING, 0, 0, 0, 0, 0, 0, 0, 0, 0, i);
        }

        assertThat(sent()).containsExactly("ping 1", "ping 2", "ping 3", "leave after 0 for 11 too_many_pings");
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void disconnectsAClientThatDoesNotAnswerItsPing() throws Exception {
        client.open(1, NONE);
        client.pass(Duration.ofHours(2));
        assertThat(sent()).containsExactly("ping 0");

        client.pass(Duration.ofSeconds(21));

        assertThat(client.channel.isOpen()).isFalse();
        assertThat(call(0).events).containsExactly("cancel");
    }

    @Test
    void finishesItsCallsBeforeItLeaves() throws Exception {
        client.open(1, NONE);
        client.channel.pipeline().get(Http2Connection.class).shutDown();
        assertThat(sent()).containsExactly("leave after 1 for 0 ");
        client.open(3, NONE);
        client.send(Client.message(3, new byte[1], Frames.END_STREAM));
        assertThat(calls).as("the client repeats the new one elsewhere").hasSize(1);
        assertThat(client.channel.isOpen()).isTrue();

        call(0).exchange.respond(Bytes.EMPTY);

        assertThat(sent()).containsExactly("1 200", "1 data 5", "1  status 0 end", "1 reset 0");
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void refusesAnUnknownCompression() throws Exception {
        client.open(5, Map.of("grpc-encoding", "snappy"));

        assertThat(sent())
                .containsExactly(
                        "5 200 status 12 grpc: Decompressor is not installed for grpc-encoding \"snappy\" end",
                        "5 reset 0");
        assertThat(calls).isEmpty();
    }

    @Test
    void aPortWithoutGrpcAnswersAllRequestsAlike() throws Exception {
        var web = new Client(
                null,
                this::page,
                Client.LIMITS,
                new ConnectionMemory(new MemoryBudget.Pool(1L << 30), new ServerErrors(""), () -> 0));

        web.open(1, NONE);

        assertThat(pages).hasSize(1);
    }

    @Test
    void answersRequestsThatAreNotForGrpc() throws Exception {
        client.open(1, Map.of(":scheme", "http", "content-type", "text/html"));
        client.frame(Frames.DATA, 0, 1, 'a', 'b');
        client.frame(Frames.DATA, Frames.END_STREAM, 1, 'c');
        assertThat(pageEvents.messages).containsExactly(Bytes.utf8("ab"), Bytes.utf8("c"));
        pages.get(0).respond(404, Map.of("x", "y"));
        pages.get(0).part(Bytes.utf8("none"));
        pages.get(0).end();
        assertThat(sent()).containsExactly("1 404", "1 data 4", "1 data 0 end");

        client.open(3, Map.of(":scheme", "http", ":method", "GET"));
        pages.get(1).respond(307, Map.of());
        pages.get(1).end();
        assertThat(sent()).as("an early answer").containsExactly("3 307 end", "3 reset 0");

        client.open(5, Map.of(":scheme", "http", ":method", "GET"));
        pages.get(2).respond(200, Map.of());
        pages.get(2).part(Bytes.utf8("incomplete"));
        pages.get(2).abort();
        assertThat(sent()).containsExactly("5 200", "5 data 10", "5 reset 2");

        assertThat(pageEvents.events)
                .containsExactly("message", "message", "half-close", "complete", "complete", "cancel");
        assertThat(calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 0 1 | 1 | a frame is for stream 1, which does not exist",
                "1 4 2 | 1 | a client cannot open stream 2",
                "2 0 3 0 0 0 1 5 | 0 |",
                "2 0 3 0 0 0 3 5 | 1 | a stream cannot depend on itself",
                "2 0 3 5 | 6 | a frame has 1 bytes instead of 5",
                "6 0 1 0 0 0 0 0 0 0 0 | 1 | a connection-level frame has a stream ID",
                "8 0 1 0 0 0 1 | 1 | a frame is for stream 1, which does not exist",
                "3 0 1 0 0 0 0 | 1 | a frame is for stream 1, which does not exist",
                "4 0 0 1 | 6 | a frame has 1 bytes instead of 0",
                "4 0 0 0 4 255 255 255 255 | 3 | the initial window is too large",
                "4 0 0 0 5 0 0 0 1 | 1 | invalid SETTINGS_MAX_FRAME_SIZE 1",
                "5 0 1 | 1 | a client cannot push",
                "6 0 0 1 | 6 | a frame has 1 bytes instead of 8",
                "8 0 0 0 0 0 0 | 1 | WINDOW_UPDATE with an increment of 0",
                "8 0 0 127 255 255 255 | 3 | the window is too large",
                "9 0 1 | 1 | CONTINUATION frame without a HEADERS frame",
                "0 8 1 | 1 | a frame is shorter than its padding",
                "20 0 0 1 2 3 | 0 |"
            })
    void disconnectsAfterAnErrorOfTheProtocol(String frame, int code, String reason) {
        var parts = List.of(frame.strip().split(" ")).stream()
                .mapToInt(Integer::parseInt)
                .toArray();

        client.frame(parts[0], parts[1], parts[2], java.util.Arrays.copyOfRange(parts, 3, parts.length));

        var left = sent();
        assertThat(client.channel.isOpen()).isEqualTo(code == 0);
        assertThat(left).isEqualTo(code == 0 ? List.of() : List.of("leave after 0 for " + code + " " + reason));
    }

    @Test
    void resetsOnlyTheStreamOfAMalformedRequest() throws Exception {
        client.open(1, Map.of("connection", "close"));
        client.open(3, Map.of("content-length", "9"));
        client.send(Client.message(3, new byte[] {7}, Frames.END_STREAM));
        client.open(5, NONE);

        assertThat(sent()).containsExactly("1 reset 1", "3 reset 1");
        assertThat(call(0).events).containsExactly("cancel");
        assertThat(calls).hasSize(2);
    }

    @Test
    void ignoresFramesThatWereOnTheirWayWhenItEndedTheStream() throws Exception {
        client.open(1, NONE);
        call(0).exchange.end(StatusCode.OK, "");
        assertThat(sent()).endsWith("1 reset 0");

        client.frame(Frames.DATA, 0, 1, 'a');
        client.frame(Frames.HEADERS, Frames.END_HEADERS | Frames.END_STREAM, 1);

        assertThat(sent()).isEmpty();
    }

    /** A client that is disconnected because of an exception receives no reason. */
    @Test
    void givesAReasonToEveryClientThatItDisconnects() {
        for (int seed = 0; seed < 2_000; seed++) {
            var random = new Random(seed);
            var attacked = client(Client.LIMITS);
            for (int frame = 0; frame < 20 && attacked.channel.isOpen(); frame++) {
                var content = new int[random.nextInt(30)];
                java.util.Arrays.setAll(content, i -> random.nextInt(256));
                attacked.frame(random.nextInt(10), random.nextInt(64), random.nextInt(4), content);
            }
            if (!attacked.channel.isOpen()) {
                assertThat(attacked.frames())
                        .as("seed %d", seed)
                        .last()
                        .asString()
                        .startsWith("leave after");
            }
            var unused = attacked.channel.close();
        }
    }
}
