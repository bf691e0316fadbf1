// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch stream between two bundles, the hub's and the receiver's, that can both disappear while it is used. Calls
 * have no effect after the hub is gone. The hub is released only between calls, because the code that runs would be
 * unloaded. If the receiver throws, only its own stream ends, and the loop continues for the others. Thread-safe.
 */
final class RelayedStream implements WatchStream, WatchSink {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedStream.class);

    private final WatchSink receiver;
    private final EventLoop loop;
    private final Consumer<RelayedStream> closed;
    private @Nullable WatchStream live;

    /**
     * Creates a stream without a hub.
     *
     * @param loop the loop of the hubs, on which the receiver is ended
     * @param closed called when the stream no longer needs a hub
     */
    RelayedStream(WatchSink receiver, EventLoop loop, Consumer<RelayedStream> closed) {
        this.receiver = receiver;
        this.loop = loop;
        this.closed = closed;
    }

    synchronized void attach(WatchHub hub) {
        live = hub.open(this);
    }

    /** Waits for running calls and releases the hub. Then ends the receiver, after the last message of the hub. */
    void end() {
        synchronized (this) {
            live = null;
        }
        loop.execute(this::ended);
    }

    private synchronized void forward(Consumer<WatchStream> call) {
        if (live != null) {
            call.accept(live);
        }
    }

    @Override
    public void create(WatchCreate request) {
        forward(stream -> stream.create(request));
    }

    @Override
    public void refuse(WatchCreate request, String reason) {
        forward(stream -> stream.refuse(request, reason));
    }

    @Override
    public void cancel(long watchId) {
        forward(stream -> stream.cancel(watchId));
    }

    @Override
    public void requestProgress() {
        forward(WatchStream::requestProgress);
    }

    @Override
    public void ready() {
        forward(WatchStream::ready);
    }

    @Override
    public void close() {
        closed.accept(this);
        forward(WatchStream::close);
    }

    @Override
    public boolean isReady(long bytes) {
        try {
            return receiver.isReady(bytes);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            lose(e);
            return false;
        }
    }

    @Override
    public void send(WatchMessage message) {
        try {
            receiver.send(message);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            lose(e);
            var stored = message.storedEvents();
            if (stored != null) {
                stored.release();
            }
        }
    }

    @Override
    public boolean hold(long bytes) {
        try {
            return receiver.hold(bytes);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            lose(e);
            return false;
        }
    }

    @Override
    public void flush() {
        try {
            receiver.flush();
        } catch (RuntimeException | LinkageError | AssertionError e) {
            lose(e);
        }
    }

    @Override
    public long messageBytesMax() {
        try {
            return receiver.messageBytesMax();
        } catch (RuntimeException | LinkageError | AssertionError e) {
            lose(e);
            return 0;
        }
    }

    @Override
    public void failed(RpcException reason) {
        notifyEnd(() -> receiver.failed(reason));
    }

    @Override
    public void ended() {
        notifyEnd(receiver::ended);
    }

    private static void notifyEnd(Runnable notification) {
        try {
            notification.run();
        } catch (RuntimeException | LinkageError | AssertionError e) {
            LOG.atWarn().setCause(e).log("a watch stream's listener failed while the stream was closing");
        }
    }

    private void lose(Throwable cause) {
        LOG.atError().setCause(cause).log("closing a watch stream because its listener failed");
        close();
        end();
    }
}
