// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.Unpooled;
import java.util.TreeMap;

/**
 * Lets a connection keep only one repeatable response that its socket has not taken. Further ones are dropped, and
 * their calls are repeated later. So a call waits only for its own client, and never for a stream. Event loop only.
 */
final class PostponedCalls {
    /** More than one, so that repetitions that take a round trip to the leader overlap more and more. */
    private static final int REPEATED_AT_ONCE = 2;

    /** Newer calls must not overtake one for ever, and a client must not get unlimited work for one request. */
    private static final int REPETITIONS_MAX = 3;

    private final Http2Connection connection;

    /** The tasks that repeat the calls, by stream, so that the oldest is the first. */
    private final TreeMap<Integer, Runnable> postponed = new TreeMap<>();

    /** The stream whose response the socket has not taken yet; 0 if there is none. */
    private int unsent;

    PostponedCalls(Http2Connection connection) {
        this.connection = connection;
    }

    /** See {@link Http2Stream#respondOrRepeat}. Requires {@link FrameWriter#canWriteNow}. */
    void respondOrRepeat(Http2Stream call, Runnable respond, Runnable repeat) {
        if (call.isOver() || (unsent != 0 && call.repetitions == REPETITIONS_MAX)) {
            respond.run();
        } else if (unsent != 0) {
            call.repetitions++;
            postponed.put(call.id, repeat);
        } else {
            respond.run();
            connection.writer.takeSubmittedNow();
            if (!call.isOver()) {
                // A client may open the window of this stream only after it has read another one.
                unsent = connection.writer.fitsWindow(call) ? call.id : 0;
            } else if (connection.memory().hasChannelBacklog()) {
                unsent = call.id;
                connection.execute(this::awaitSocket);
            }
        }
    }

    /** Forgets a stream that has ended. A repeated call ends too, or is postponed again, so none is left behind. */
    void remove(Http2Stream call) {
        if (call.id == unsent) {
            connection.execute(this::awaitSocket);
        } else if (!postponed.isEmpty()) {
            // The handler of a canceled call must end it.
            var canceled = postponed.remove(call.id);
            connection.execute(canceled == null ? this::resume : canceled);
        }
    }

    private void awaitSocket() {
        if (!connection.isClosing()) {
            // The listener may run in the middle of another write.
            var unused = connection
                    .context()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(written -> connection.execute(() -> {
                        unsent = 0;
                        resume();
                    }));
        }
    }

    private void resume() {
        for (int i = 0; i < REPEATED_AT_ONCE && unsent == 0 && !postponed.isEmpty() && !connection.isClosing(); i++) {
            postponed.pollFirstEntry().getValue().run();
        }
    }
}
