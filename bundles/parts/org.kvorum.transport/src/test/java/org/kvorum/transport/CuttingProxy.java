// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** A network with faults: it can close connections, or keep them open but transfer nothing. */
final class CuttingProxy implements AutoCloseable {
    /** The receive buffer of a stalled connection. Without a limit, Linux lets it grow to tens of megabytes. */
    private static final int RECEIVE_BUFFER = 256 << 10;

    private final ServerSocket listener;
    private final int targetPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ReentrantLock gate = new ReentrantLock();
    final AtomicInteger accepted = new AtomicInteger();
    final AtomicLong passed = new AtomicLong();
    private volatile boolean refusing;
    private volatile long connectionBytesMax = Long.MAX_VALUE;

    CuttingProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        this.listener = new ServerSocket();
        listener.setReceiveBufferSize(RECEIVE_BUFFER);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        daemon(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Closes all connections; new ones work. */
    void cut() {
        sockets.forEach(CuttingProxy::close);
        sockets.clear();
    }

    /** Closes each connection when it has carried more than this in one direction. */
    void cutAfter(long bytes) {
        connectionBytesMax = bytes;
    }

    /** Closes all connections and, while it is on, refuses new ones. */
    void refuse(boolean on) {
        refusing = on;
        if (on) {
            cut();
        }
    }

    /** Stops all transfers; sent data stays in the buffers. The same thread must call {@link #letGo} later. */
    void stall() {
        gate.lock();
    }

    void letGo() {
        gate.unlock();
    }

    private void accept() {
        try {
            while (!listener.isClosed()) {
                var near = listener.accept();
                if (refusing) {
                    close(near);
                    continue;
                }
                accepted.incrementAndGet();
                var far = new Socket();
                far.setReceiveBufferSize(RECEIVE_BUFFER);
                far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
                sockets.add(near);
                sockets.add(far);
                daemon(() -> copy(near, far));
                daemon(() -> copy(far, near));
            }
        } catch (IOException e) {
            // The proxy is closed or the target has stopped: the connection ends.
            cut();
        }
    }

    private void copy(Socket from, Socket to) {
        var buffer = new byte[64 << 10];
        try {
            var in = from.getInputStream();
            var out = to.getOutputStream();
            long carried = 0;
            for (int count = in.read(buffer); 0 <= count && carried <= connectionBytesMax; count = in.read(buffer)) {
                carried += count;
                waitAtGate(count);
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side is closed, so close the other one, too.
        }
        close(from);
        close(to);
    }

    private void waitAtGate(int bytes) {
        gate.lock();
        try {
            passed.addAndGet(bytes);
        } finally {
            gate.unlock();
        }
    }

    private static void daemon(Runnable task) {
        var thread = new Thread(task, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
