// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.List;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;

/** Clients that log in again and again, while another load is measured. Authentication must be enabled. */
final class Logins implements AutoCloseable {

    private static final int CONNECTIONS = 10;

    private final Links links;
    private volatile boolean closed;

    private Logins(Links links) {
        this.links = links;
    }

    /** Starts this number of clients; each sends its next login after the last response. */
    static Logins start(List<InetSocketAddress> servers, int clients) {
        Logins logins = new Logins(Links.open(servers, CONNECTIONS, 1));
        for (int i = 0; i < clients; i++) {
            Link link = logins.links.all().get(i % CONNECTIONS);
            Login login = logins.new Login(link);
            link.loop().execute(login::send);
        }
        return logins;
    }

    private final class Login extends Call {
        private final Link link;

        Login(Link link) {
            this.link = link;
        }

        void send() {
            link.whenUp(connection -> {
                connection.unary(this, new Method("/etcdserverpb.Auth/Authenticate"), Users::writeLogin);
                connection.flush();
            });
        }

        @Override
        protected void onMessage(ByteBuf in, int offset, int length) {
            // the token is not needed
        }

        @Override
        protected void onClosed(int grpcStatus, String message) {
            if (!closed) {
                link.loop().execute(this::send);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        links.close();
    }
}
