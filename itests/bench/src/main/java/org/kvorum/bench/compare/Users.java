// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.h2.Security;

/** Enables authentication on a new cluster, and logs in as a user whose role may read and write all keys. */
final class Users {

    private static final long ANSWER_SECONDS_MAX = 30;
    private static final int READ_WRITE = 2;
    private static final int TOKEN = 2;
    private static final String PASSWORD = "secret";
    private static final String ROOT = "root";
    private static final String USER = "bench";

    private Users() {}

    static void enable(InetSocketAddress server) throws IOException, InterruptedException {
        try (Links links = Links.open(List.of(server), 1, 1)) {
            Link link = links.all().get(0);
            ask(link, "UserAdd", message(ROOT, PASSWORD));
            ask(link, "UserGrantRole", message(ROOT, ROOT));
            ask(link, "RoleAdd", message(USER));
            ask(link, "RoleGrantPermission", field(field(Unpooled.buffer(), 1, text(USER)), 2, permission()));
            ask(link, "UserAdd", message(USER, PASSWORD));
            ask(link, "UserGrantRole", message(USER, USER));
            ask(link, "AuthEnable", Unpooled.EMPTY_BUFFER);
            Security.useToken(token(ask(link, "Authenticate", message(USER, PASSWORD))));
        }
    }

    /** Writes a request to log in as the same user. */
    static void writeLogin(ByteBuf out) {
        out.writeBytes(message(USER, PASSWORD));
    }

    private static ByteBuf permission() {
        ByteBuf everything = Unpooled.buffer().writeByte(1 << 3).writeByte(READ_WRITE);
        ByteBuf zero = Unpooled.wrappedBuffer(new byte[1]);
        return field(field(everything, 2, zero), 3, zero);
    }

    private static ByteBuf message(String... fields) {
        ByteBuf out = Unpooled.buffer();
        for (int i = 0; i < fields.length; i++) {
            field(out, i + 1, text(fields[i]));
        }
        return out;
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    }

    /** Adds a field with less than 128 bytes. */
    private static ByteBuf field(ByteBuf out, int number, ByteBuf value) {
        return out.writeByte(number << 3 | 2).writeByte(value.readableBytes()).writeBytes(value.duplicate());
    }

    /** Sends a request of the service {@code Auth}, and returns the response. */
    private static ByteBuf ask(Link link, String name, ByteBuf request) throws IOException, InterruptedException {
        CompletableFuture<ByteBuf> reply = new CompletableFuture<>();
        Method method = new Method("/etcdserverpb.Auth/" + name);
        Call call = new Call() {
            private ByteBuf response = Unpooled.EMPTY_BUFFER;

            @Override
            protected void onMessage(ByteBuf in, int offset, int length) {
                response = Unpooled.copiedBuffer(in.slice(offset, length));
            }

            @Override
            protected void onClosed(int grpcStatus, String message) {
                if (grpcStatus == GrpcStatus.OK) {
                    reply.complete(response);
                } else {
                    reply.completeExceptionally(new IOException(method.path() + ": " + message));
                }
            }
        };
        link.loop()
                .execute(() -> link.whenUp(connection -> {
                    connection.unary(call, method, out -> out.writeBytes(request.duplicate()));
                    connection.flush();
                }));
        try {
            return reply.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException refused) {
            throw new IOException(refused.getCause());
        } catch (TimeoutException none) {
            throw new IOException(method.path() + " has no answer", none);
        }
    }

    /** Returns the last field of the response, which has less than 128 bytes. */
    private static String token(ByteBuf response) throws IOException {
        while (response.isReadable()) {
            int tag = response.readByte();
            ByteBuf value = response.readSlice(response.readByte());
            if (tag == (TOKEN << 3 | 2)) {
                return value.toString(StandardCharsets.UTF_8);
            }
        }
        throw new IOException("no token in " + ByteBufUtil.hexDump(response));
    }
}
