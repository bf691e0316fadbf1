// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Frames;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallTransport;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.Gzip;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.call.OutputPool;
import org.kvorum.http.call.WebExchange;

/**
 * A call on a connection. The methods of {@link CallTransport} are thread-safe; all others, and the fields, belong to
 * the event loop of the connection.
 */
final class Http2Stream implements CallTransport, WebExchange {
    private static final AtomicIntegerFieldUpdater<Http2Stream> UNSENT =
            AtomicIntegerFieldUpdater.newUpdater(Http2Stream.class, "unsent");

    /**
     * Larger responses are not compressed, because that would block the thread, which serves other clients too, for
     * milliseconds.
     */
    private static final int COMPRESSED_BYTES_MAX = 64 * 1024;

    private static final int READY_BYTES = 32 * 1024;

    /** The first frame of a long request has more. */
    private static final int LONG_REQUEST_BYTES = 8 * 1024;

    /** After so many messages, a stream lets the other connections of its event loop have their turns. */
    private static final int TURN_MESSAGES = 64;

    final int id;
    final RequestHead head;
    private final Http2Connection connection;

    private @Nullable CallEvents events;

    /** Whether this is a gRPC call, and not another request. */
    private final boolean isCall;

    private final MessageReader messages;
    private int requested;
    private int requests;
    private boolean delivering;
    /** Received data that waits for {@link #request}. */
    private @Nullable FrameInput held;

    private boolean clientDone;
    private boolean clientDoneReported;
    /** How much of the window the client has used, and how much of that the call has taken. */
    private int received;

    private int consumed;

    /** How much memory the call uses, without its output. */
    private long used;

    /**
     * The memory of the last message when it is decoded. Its receiver may keep it until the next one, or until the call
     * ends.
     */
    private long messageBytes;

    private @Nullable OutboundItem first;
    private @Nullable OutboundItem last;
    private int pending;
    /** The memory of the items that are not written completely. */
    private long keptBytes;
    /** How much of a message has to follow what is written. */
    private long messageLeft;

    private boolean ending;
    private boolean over;

    /** How much data the client accepts on this stream, beyond the initial window of all streams. May be negative. */
    long credit;

    /** The length of the body so far. */
    long contentBytes;

    boolean headersSent;

    /** The head of a response that is not for gRPC. */
    private @Nullable WebHead webHead;

    /** Whether the stream is in a queue of the connection: ready, waiting or stalled. */
    boolean queued;

    /** Whether its output waits for its own window. */
    private boolean blocked;

    /** When the client stops waiting, 0 for never. */
    long deadlineNanos;

    /** Whether the deadline has passed in the middle of a message. */
    boolean overdue;

    /** The bytes that were submitted but not written to the connection, and the objects that hold them. */
    private volatile int unsent;

    private volatile int readyBytes = READY_BYTES;

    /** Whether a producer waits for {@link CallEvents#onReady}. */
    private volatile boolean awaited;

    Http2Stream(Http2Connection connection, int id, RequestHead head, boolean isCall, int messageBytesMax) {
        this.connection = connection;
        this.id = id;
        this.head = head;
        this.isCall = isCall;
        this.requested = isCall ? 0 : Integer.MAX_VALUE;
        this.messages = new MessageReader(messageBytesMax, head.gzip(), this);
        this.used = bytes(head);
    }

    /** Returns how much memory a call needs at its beginning. */
    static int bytes(RequestHead head) {
        return ConnectionMemory.CALL_BYTES + head.bytes();
    }

    @Override
    public String method() {
        return head.method();
    }

    @Override
    public @Nullable String header(String name) {
        return head.header(name);
    }

    @Override
    public boolean isInProcess() {
        return false;
    }

    @Override
    public @Nullable SocketAddress remoteAddress() {
        return connection.channel().remoteAddress();
    }

    @Override
    public @Nullable String certificateUser() {
        return connection.certificateUser();
    }

    @Override
    public void request(int count) {
        boolean inTurn =
                connection.isReading() || (connection.context().executor().inEventLoop() && delivering);
        if (inTurn && (++requests % TURN_MESSAGES != 0 || !canHoldWindow())) {
            requested += count;
            deliver();
        } else {
            connection.execute(() -> {
                requested += count;
                deliver();
            });
        }
    }

    /** A pause must not make the stream fail for lack of memory. */
    private boolean canHoldWindow() {
        return memory().use(connection.streamWindowBytes) && memory().use(-connection.streamWindowBytes);
    }

    @Override
    public boolean isReady() {
        if (isBelowLimit()) {
            return true;
        }
        awaited = true;
        // The event loop may have written meanwhile, without seeing the flag.
        return isBelowLimit();
    }

    private boolean isBelowLimit() {
        int bytes = unsent;
        return bytes < readyBytes
                && (bytes < OutputPool.SMALL_BYTES || bytes < memory().output().share());
    }

    @Override
    public void readyBytes(int limit) {
        readyBytes = limit;
    }

    @Override
    public void send(Bytes head, Bytes rest) {
        submit(OutboundItem.message(this, head, rest));
    }

    @Override
    public void respond(Bytes message) {
        boolean gzip = head.gzip() && head.acceptsGzip() && message.length() <= COMPRESSED_BYTES_MAX;
        submit(OutboundItem.respond(this, gzip ? Gzip.compress(message) : message, gzip));
    }

    @Override
    public void begin(int length) {
        submit(OutboundItem.begin(this, length));
    }

    @Override
    public void part(ByteBuf content) {
        submit(OutboundItem.part(this, content));
    }

    @Override
    public void part(Bytes content) {
        submit(OutboundItem.part(this, content));
    }

    @Override
    public void end(StatusCode code, String text) {
        submit(OutboundItem.end(this, code, text));
    }

    @Override
    public Map<String, String> headers() {
        return head.headers();
    }

    @Override
    public Channel connection() {
        return connection.channel();
    }

    @Override
    public void respond(int status, Map<String, String> headers) {
        webHead = new WebHead(status, headers);
    }

    @Override
    public void end() {
        end(StatusCode.OK, "");
    }

    @Override
    public void abort() {
        connection.abort(this);
    }

    /** Returns the head of a response that is not for gRPC, {@code null} for a gRPC call. */
    @Nullable
    WebHead webHead() {
        return webHead;
    }

    private void submit(OutboundItem output) {
        if (output.remaining() > 0) {
            UNSENT.addAndGet(this, output.remaining() + ConnectionMemory.MESSAGE_BYTES);
            memory().output().add(output.keptBytes());
        }
        connection.writer.submit(output);
    }

    /** Sets the receiver of the events. */
    void opened(CallEvents receiver) {
        events = receiver;
    }

    /**
     * Takes the next {@code length} bytes of a frame. Returns {@code false} if the client has sent more than it may.
     *
     * @param frameBytes the size of the frame with its padding
     */
    boolean data(FrameInput in, int length, int frameBytes) {
        received += frameBytes;
        if (received > connection.streamWindowBytes) {
            return false;
        }
        consumed += frameBytes - length;
        if (held != null) {
            held.add(in, length);
        } else {
            int end = in.position() + length;
            read(in, end);
            if (in.position() < end && !over) {
                int left = end - in.position();
                // A power of two, so that it does not grow beyond the window.
                held = new FrameInput(Integer.highestOneBit(2 * left - 1));
                held.add(in, left);
            }
            updateWindow();
        }
        if (!use(receivedBytes())) {
            held = null;
            messages.refuse();
            if (events != null) {
                events.onMessage(noMemory());
            }
        }
        return true;
    }

    /** Counts a message of this size instead of the last one. Returns {@code false} if there is not enough memory. */
    boolean reserve(long bytes) {
        messageBytes = bytes;
        if (use(receivedBytes())) {
            return true;
        }
        messageBytes = 0;
        return false;
    }

    /** Returns the message if there is memory to decode it, otherwise a rejection. */
    private InboundMessage admit(InboundMessage request, CallEvents receiver) {
        if (request.refusal() != null || reserve(receiver.decodedBytes(request.message()))) {
            return request;
        }
        messages.refuse();
        return noMemory();
    }

    InboundMessage noMemory() {
        return InboundMessage.refused(memory().refusal());
    }

    @Override
    public ConnectionMemory.Account memory() {
        return connection.memory();
    }

    private long receivedBytes() {
        return messageBytes
                + messages.bytes()
                + (held == null ? 0 : held.capacity())
                + (events == null ? 0 : events.heldBytes());
    }

    /** Changes the memory for the received data. Returns {@code false} if there is not enough. */
    private boolean use(long dataBytes) {
        long now = over ? 0 : bytes(head) + dataBytes;
        if (!connection.memory().use(now - used)) {
            return false;
        }
        used = now;
        return true;
    }

    /** Records that the client sends nothing more. */
    void clientDone() {
        clientDone = true;
        deliver();
        var _ = use(receivedBytes());
    }

    boolean isClientDone() {
        return clientDone;
    }

    /** Delivers what has been held back, as far as it was requested. */
    private void deliver() {
        if (delivering || over) {
            return;
        }
        if (held != null) {
            read(held, held.end());
            if (held != null && held.remaining() == 0) {
                held = null;
            }
            updateWindow();
            var _ = use(receivedBytes());
        }
        if (clientDone && held == null && !clientDoneReported && events != null && !over) {
            clientDoneReported = true;
            events.onHalfClose();
        }
    }

    private void read(FrameInput in, int end) {
        int start = in.position();
        delivering = true;
        while (requested > 0 && events != null && !over) {
            var message = isCall ? messages.next(in, end) : content(in, end);
            if (message == null) {
                break;
            }
            requested--;
            events.onMessage(isCall ? admit(message, events) : message);
        }
        delivering = false;
        consumed += in.position() - start;
    }

    /** Asks for more data only when the call has taken all, so that the rest waits in the client. */
    private void updateWindow() {
        if ((isCall ? messages.bytes() : consumed) >= LONG_REQUEST_BYTES) {
            connection.widenWindows();
        }
        if (held == null && consumed >= connection.streamWindowBytes / 2 && !clientDone && !over) {
            Frames.windowUpdate(connection.writer.out, id, consumed);
            received -= consumed;
            consumed = 0;
        }
    }

    private static @Nullable InboundMessage content(FrameInput in, int end) {
        var bytes = new byte[end - in.position()];
        in.read(bytes, 0, bytes.length);
        return bytes.length == 0 ? null : InboundMessage.of(Bytes.wrap(bytes));
    }

    /** Adds an output. Returns {@code false} if the call has ended already. */
    boolean add(OutboundItem output) {
        if (over || ending) {
            memory().output().add(output.remaining() > 0 ? -output.keptBytes() : 0);
            output.release();
            return false;
        }
        ending = output.ends();
        count(output.remaining(), output.remaining() > 0 ? output.keptBytes() : 0);
        if (last == null) {
            first = output;
        } else {
            last.next = output;
        }
        last = output;
        return true;
    }

    private void count(int pendingChange, long keptChange) {
        pending += pendingChange;
        keptBytes += keptChange;
        connection.writer.count(Math.max(0, -keptChange), blocked ? keptChange : 0);
    }

    /** Records whether the output waits for the window of this stream. */
    void blocked(boolean now) {
        if (blocked != now) {
            blocked = now;
            connection.writer.count(0, now ? keptBytes : -keptBytes);
        }
    }

    /** Returns the output to continue with, {@code null} if there is none. */
    @Nullable
    OutboundItem next() {
        while (first != null && first.remaining() == 0 && !first.ends()) {
            removeFirst();
        }
        return first;
    }

    private void removeFirst() {
        first = first == null ? null : first.next;
        if (first == null) {
            last = null;
        }
    }

    /** Returns the number of bytes that wait to be written. */
    int pending() {
        return pending;
    }

    /** Returns whether the client has received only the beginning of a message. */
    boolean isInMessage() {
        return messageLeft > 0;
    }

    /** Writes the next {@code length} bytes; there must be as many. */
    void write(GatheringOutput out, int length) {
        int left = length;
        int sent = length;
        long dropped = 0;
        for (var output = next(); left > 0 && output != null; output = next()) {
            messageLeft += output.messageBytes();
            int written = output.write(out, left);
            messageLeft -= written;
            left -= written;
            if (output.remaining() == 0) {
                sent += ConnectionMemory.MESSAGE_BYTES;
                dropped += output.keptBytes();
            }
        }
        count(-length, -dropped);
        credit -= length;
        int before = UNSENT.getAndAdd(this, -sent);
        if ((awaited || before >= readyBytes) && isBelowLimit() && events != null) {
            awaited = false;
            events.onReady();
        }
    }

    /** Ends the call, after all output was written. */
    void complete() {
        close();
        if (events != null) {
            events.onComplete();
        }
    }

    /** Ends the call early. */
    void cancel() {
        if (!over) {
            close();
            if (events != null) {
                events.onCancel();
            }
        }
    }

    private void close() {
        over = true;
        var _ = use(0);
        held = null;
        discardOutput();
    }

    /** Drops the output, and all that follows. Does not notify the call. */
    void discardOutput() {
        ending = true;
        count(-pending, -keptBytes);
        for (; first != null; first = first.next) {
            first.release();
        }
        last = null;
    }
}
