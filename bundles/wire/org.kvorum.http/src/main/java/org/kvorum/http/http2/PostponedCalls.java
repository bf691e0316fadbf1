// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.Unpooled;
import java.util.TreeMap;

/**
 * Limits the repeatable responses that the socket of a connection has not taken. Further ones are dropped, and their
 * calls are repeated later. So a call waits only for the earlier ones of its own client. Event loop only.
 */
final class PostponedCalls {
    /** One longer response is allowed. Short ones must overlap, or each waits for a turn of every stream. */
    private static final int UNSENT_BYTES_MAX = 64 * 1024;

    /** More than one, so that repetitions that take a round trip to the leader overlap more and more. */
    private static final int REPEATED_AT_ONCE = 2;

    /** Newer calls must not overtake one for ever, and a client must not get unlimited work for one request. */
    private static final int REPETITIONS_MAX = 3;

    private record Postponed(int length, Runnable repeat) {}

    private final Http2Connection connection;

    /** The calls by stream, so that the oldest is the first. */
    private final TreeMap<Integer, Postponed> postponed = new TreeMap<>();

    private int unsentBytes;

    PostponedCalls(Http2Connection connection) {
        this.connection = connection;
    }

    /** See {@link Http2Stream#respondOrRepeat}. Requires {@link FrameWriter#canWriteNow}. */
    void respondOrRepeat(Http2Stream call, int length, Runnable respond, Runnable repeat) {
        if (call.isOver() || (!fits(length) && call.repetitions == REPETITIONS_MAX)) {
            respond.run();
        } else if (!fits(length)) {
            call.repetitions++;
            postponed.put(call.id, new Postponed(length, repeat));
        } else {
            respond.run();
            connection.writer.takeSubmittedNow();
            if (call.isOver() && connection.memory().hasChannelBacklog()) {
                unsentBytes += length;
                connection.execute(() -> awaitSocket(length));
            } else if (!call.isOver() && connection.writer.fitsWindow(call)) {
                // Otherwise the client may open the window of this stream only after it has read another one.
                unsentBytes += length;
                call.repeatableBytes = length;
            }
        }
    }

    private boolean fits(int length) {
        return unsentBytes == 0 || length <= UNSENT_BYTES_MAX - unsentBytes;
    }

    /** Forgets a stream that has ended. A repeated call ends too, or is postponed again, so none is left behind. */
    void remove(Http2Stream call) {
        int length = call.repeatableBytes;
        if (length > 0) {
            connection.execute(() -> awaitSocket(length));
        } else if (!postponed.isEmpty()) {
            // The handler of a canceled call must end it.
            var canceled = postponed.remove(call.id);
            connection.execute(canceled == null ? this::resume : canceled.repeat());
        }
    }

    private void awaitSocket(int length) {
        if (!connection.isClosing()) {
            // The listener may run in the middle of another write.
            var _ = connection
                    .context()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(written -> connection.execute(() -> {
                        unsentBytes -= length;
                        resume();
                    }));
        }
    }

    private void resume() {
        for (int i = 0; i < REPEATED_AT_ONCE && !connection.isClosing(); i++) {
            var oldest = postponed.firstEntry();
            if (oldest == null || !fits(oldest.getValue().length())) {
                return;
            }
            postponed.remove(oldest.getKey());
            oldest.getValue().repeat().run();
        }
    }
}
