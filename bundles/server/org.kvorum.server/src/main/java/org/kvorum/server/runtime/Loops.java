// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kvorum.api.env.Environment;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.concurrent.EventLoop;

/**
 * The loops of a member. Each is one thread with a queue.
 *
 * @param raft runs the consensus, if possible on the thread of the connections to other members
 * @param log writes the log
 * @param logReads reads entries that are no longer in memory from the WAL
 * @param apply applies committed entries
 * @param commit writes to the storage engine
 * @param watch distributes events
 * @param background runs what may block or take long: compactions, snapshots, the scrub
 * @param smallReads runs the small reads that have no connection, and starts the requests of in-process clients
 * @param jobs runs the long jobs of requests, such as hashes, which must not delay a snapshot installation
 * @param reads run large reads
 */
public record Loops(
        EventLoop raft,
        EventLoop log,
        EventLoop logReads,
        EventLoop apply,
        EventLoop commit,
        EventLoop watch,
        EventLoop background,
        EventLoop smallReads,
        EventLoop jobs,
        List<EventLoop> reads) {
    private static final int READS_MAX = 8;

    /**
     * Creates the loops.
     *
     * @param listener the port for the messages of other members
     * @param failure called with an exception that a task has thrown
     */
    public static Loops of(Environment environment, PeerListener listener, Consumer<Throwable> failure) {
        return new Loops(
                listener.newEventLoop(environment, "kvorum-raft", failure),
                environment.newEventLoop("kvorum-wal", failure),
                environment.newEventLoop("kvorum-wal-read", failure),
                environment.newEventLoop("kvorum-apply", failure),
                environment.newEventLoop("kvorum-commit", failure),
                environment.newEventLoop("kvorum-watch", failure),
                environment.newEventLoop("kvorum-background", failure),
                environment.newEventLoop("kvorum-read", failure),
                environment.newEventLoop("kvorum-jobs", failure),
                readLoops(environment, failure));
    }

    /**
     * Large reads may use half of the processors, so that they do not delay everything else. With two or three
     * processors, they get two loops, because a single one would halve their throughput.
     */
    private static List<EventLoop> readLoops(Environment environment, Consumer<Throwable> failure) {
        int processors = environment.processors();
        int number = Math.min(Math.max(processors / 2, Math.min(processors, 2)), READS_MAX);
        return IntStream.rangeClosed(1, number)
                .mapToObj(i -> environment.newEventLoop("kvorum-read-" + i, failure))
                .toList();
    }

    /** Lets the watchdog watch the loops that requests wait for. */
    public void watchBy(Watchdog watchdog) {
        watchdog.watchClosely("kvorum-raft", raft);
        watchdog.watchWriter("kvorum-wal", log);
        watchdog.watchClosely("kvorum-apply", apply);
        watchdog.watchWriter("kvorum-commit", commit);
        watchdog.watchClosely("kvorum-watch", watch);
    }
}
