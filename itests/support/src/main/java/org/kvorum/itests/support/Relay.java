// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;

/** The faults of HTTP/2 without TLS, on a {@link FaultProxy}. Thread-safe. */
public final class Relay implements AutoCloseable {
    private final FaultProxy proxy;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger excessCalls = new AtomicInteger();

    /** When the slow link has sent all that it has taken. All connections share it. */
    private final AtomicLong busyUntilNanos = new AtomicLong(System.nanoTime());

    private volatile int port;
    private volatile boolean deaf;
    private volatile boolean frozen;
    private volatile long bytesPerSecond;
    private volatile int streamsMax;

    public Relay(String serverUrl) throws IOException {
        this(serverUrl, "127.0.0.1", 0);
    }

    public Relay(String serverUrl, String host, int ownPort) throws IOException {
        leadTo(serverUrl);
        // A slow link must slow down the sender, and not hide its data in a large buffer.
        proxy = new FaultProxy(
                new InetSocketAddress(host, ownPort), 1 << 17, connection -> new Link(connection).open());
    }

    public String url() {
        return proxy.url();
    }

    public void leadTo(String serverUrl) {
        port = Integer.parseInt(serverUrl.substring(serverUrl.lastIndexOf(':') + 1));
    }

    /** Drops all that the server sends. */
    public void loseAnswers() {
        deaf = true;
    }

    /** Closes all connections, and new ones too. */
    public void cut() {
        proxy.refuse();
    }

    /** Makes the open connections half-open, as a NAT that forgets them: nothing passes again, not even their end. */
    public void forget() {
        links.forEach(link -> link.silent = true);
    }

    /** Makes all connections half-open, and new ones too. */
    public void freeze() {
        frozen = true;
        forget();
    }

    /** Limits the rate from the clients to the server. */
    public void throttle(long rate) {
        bytesPerSecond = rate;
    }

    /** Announces a limit of concurrent streams on new connections, and rejects further streams, as nginx does. */
    public void limitStreams(int limit) {
        streamsMax = limit;
    }

    /** Sends GOAWAY on all connections. Their streams continue, and later ones are ignored. */
    public void goAway() {
        links.forEach(Link::goAway);
    }

    /** Ends all faults for new connections. */
    public void heal() {
        deaf = false;
        frozen = false;
        bytesPerSecond = 0;
        streamsMax = 0;
        proxy.heal();
    }

    /** Returns the number of connections that their client has not closed. */
    public int connections() {
        return proxy.connections().size();
    }

    /** Returns the number of all connections so far. */
    public int accepted() {
        return proxy.accepted();
    }

    /** Returns the number of calls that have reached the server. */
    public int calls() {
        return calls.get();
    }

    /** Returns the number of calls that are running. */
    public int streams() {
        return links.stream().mapToInt(link -> link.streams.size()).sum();
    }

    /** Returns the number of calls that were above the limit of streams. */
    public int excessCalls() {
        return excessCalls.get();
    }

    /** One connection of a client. */
    private final class Link {
        private final FaultProxy.Connection connection;
        private final Socket client;
        private final Socket server;
        private final int limit = streamsMax;
        private final Set<Integer> streams = ConcurrentHashMap.newKeySet();
        private volatile boolean silent;

        /** Guarded by this. */
        private int lastStream;

        private boolean greeted;
        private boolean leaving;

        Link(FaultProxy.Connection connection) {
            this.connection = connection;
            this.client = connection.client;
            this.server = connection.server;
        }

        void open() {
            links.add(this);
            if (frozen) {
                silent = true;
            }
            try {
                connection.connect(FaultProxy.loopback(port));
                connection.start(this::copyRequests);
                connection.start(this::copyResponses);
            } catch (IOException e) {
                close();
            }
        }

        private void copyRequests() {
            try {
                var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
                server.getOutputStream().write(in.readNBytes(Frames.PREFACE.length));
                while (true) {
                    var frame = Frame.read(in);
                    pace(frame.bytes().capacity());
                    if (!silent && admit(frame)) {
                        frame.writeTo(server);
                    }
                }
            } catch (IOException closed) {
                close();
            }
        }

        /** Returns whether a frame of the client goes to the server. */
        private synchronized boolean admit(Frame frame) throws IOException {
            int id = frame.stream();
            if (frame.type() == Frames.HEADERS && !leaving) {
                if (limit > 0 && streams.size() >= limit) {
                    excessCalls.incrementAndGet();
                    Frame.of(Frames.RST_STREAM, id, Http2Error.REFUSED_STREAM).writeTo(client);
                    return false;
                }
                calls.incrementAndGet();
                streams.add(id);
                lastStream = id;
            }
            if (frame.type() == Frames.RST_STREAM) {
                streams.remove(id);
            } else if (frame.type() == Frames.DATA && id > lastStream && frame.length() > 0) {
                Frame.of(Frames.WINDOW_UPDATE, 0, frame.length()).writeTo(client);
            }
            return id <= lastStream;
        }

        private void copyResponses() {
            try {
                var in = new DataInputStream(new BufferedInputStream(server.getInputStream()));
                while (true) {
                    respond(Frame.read(in));
                }
            } catch (IOException closed) {
                if (!silent) {
                    close();
                }
            }
        }

        private synchronized void respond(Frame frame) throws IOException {
            if (frame.endsStream()) {
                streams.remove(frame.stream());
            }
            if (!silent && !deaf) {
                (greeted || limit == 0 ? frame : frame.withSetting(Frames.SETTING_STREAMS_MAX, limit)).writeTo(client);
                greeted = true;
            }
        }

        synchronized void goAway() {
            try {
                if (greeted && !silent) {
                    leaving = true;
                    Frame.of(Frames.GOAWAY, 0, lastStream, 0).writeTo(client);
                }
            } catch (IOException closed) {
                close();
            }
        }

        void close() {
            links.remove(this);
            connection.close();
        }
    }

    /** A frame with its header. */
    @SuppressWarnings("ByteBufferBackingArray") // always a result of allocate
    private record Frame(ByteBuffer bytes) {
        static Frame read(DataInputStream in) throws IOException {
            int first = in.readInt();
            var bytes = ByteBuffer.allocate(Frames.HEADER_BYTES + (first >>> 8)).putInt(first);
            in.readFully(bytes.array(), bytes.position(), bytes.remaining());
            return new Frame(bytes);
        }

        static Frame of(int type, int stream, int... numbers) {
            var bytes = ByteBuffer.allocate(Frames.HEADER_BYTES + 4 * numbers.length);
            bytes.putInt(((4 * numbers.length) << 8) | type).put((byte) 0).putInt(stream);
            Arrays.stream(numbers).forEach(bytes::putInt);
            return new Frame(bytes);
        }

        Frame withSetting(int id, int value) {
            return new Frame(ByteBuffer.allocate(bytes.capacity() + Frames.SETTING_BYTES)
                    .put(bytes.array())
                    .putShort((short) id)
                    .putInt(value)
                    .putInt(0, (length() + Frames.SETTING_BYTES) << 8 | Frames.SETTINGS));
        }

        int length() {
            return bytes.capacity() - Frames.HEADER_BYTES;
        }

        int type() {
            return bytes.get(3);
        }

        int stream() {
            return bytes.getInt(5);
        }

        boolean endsStream() {
            return type() == Frames.RST_STREAM || (type() == Frames.HEADERS && (bytes.get(4) & Frames.END_STREAM) != 0);
        }

        void writeTo(Socket socket) throws IOException {
            socket.getOutputStream().write(bytes.array());
        }
    }

    private void pace(int bytes) {
        long rate = bytesPerSecond;
        if (rate > 0) {
            long now = System.nanoTime();
            long end = busyUntilNanos.updateAndGet(
                    busy -> now + Math.max(busy - now, -1_000_000) + bytes * 1_000_000_000L / rate);
            LockSupport.parkNanos(end - now);
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
