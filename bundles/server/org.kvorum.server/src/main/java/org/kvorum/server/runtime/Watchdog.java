// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberFault;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a member can work. It gives every loop a small task again and again, some of which touch a disk,
 * and records those that do not complete. Health checks only read the result, so they wait for nothing.
 *
 * <p>It has its own loop and counts its own rounds, not the time. So a pause of the whole process is not a stall.
 * Thread-safe.
 */
public final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
    private static final Duration ROUND = Duration.ofMillis(500);

    /** The limit for loops whose tasks may take long, such as a backup or a hash of the whole database. */
    private static final Duration LONG_TASK = Duration.ofMinutes(10);

    /** A disk is touched in every fourth round. */
    private static final int DISK_ROUNDS = 4;

    /** Compared with their limit, it is enough to wake the loops with long tasks every five seconds. */
    private static final int LONG_TASK_ROUNDS = 10;

    private final EventLoop loop;
    private final Duration timeout;

    /** By name, so that the order is the same in every simulation. */
    private final Map<String, Watched> watched = new ConcurrentSkipListMap<>();

    private final AtomicInteger loops = new AtomicInteger();
    private final AtomicReference<@Nullable MemberFault> corruption = new AtomicReference<>();
    private volatile @Nullable Corruption lost;
    private volatile @Nullable MemberFault stall;
    private volatile @Nullable MemberFault deadlock;
    private volatile boolean stopped;

    // The other fields belong to the loop.
    private long rounds;
    private long lastApplied;
    private long roundsWithoutApplying;
    private boolean ineligible;

    /** A task that shows that something works. */
    @FunctionalInterface
    public interface Probe {
        void run() throws IOException;
    }

    /**
     * The consensus of the member.
     *
     * @param commitIndex returns the commit index
     * @param appliedIndex returns the applied index
     * @param differs returns whether the cluster has found that this member has other data
     * @param ineligible called when the member becomes unable to do the work of a leader, or able again
     */
    public record Consensus(
            LongSupplier commitIndex,
            LongSupplier appliedIndex,
            BooleanSupplier differs,
            Consumer<Boolean> ineligible) {}

    /** Creates a watchdog for which a short task is stalled after {@code timeout}. */
    public Watchdog(EventLoop loop, Duration timeout) {
        this.loop = loop;
        this.timeout = timeout;
    }

    /**
     * Watches a loop whose tasks may take long, until the returned loop is closed. Several loops may have the same
     * name.
     */
    public EventLoop watch(String name, EventLoop other) {
        var key = name + " " + loops.incrementAndGet();
        watched.put(key, new Watched("the thread " + name, other, () -> {}, LONG_TASK_ROUNDS, LONG_TASK, true));
        return new EventLoop() {
            @Override
            public boolean inLoop() {
                return other.inLoop();
            }

            @Override
            public void execute(Runnable task) {
                other.execute(task);
            }

            @Override
            public void dispatch(Runnable task) {
                other.dispatch(task);
            }

            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                return other.schedule(delay, task);
            }

            @Override
            public void close() {
                watched.remove(key);
                other.close();
            }
        };
    }

    /** Watches a loop that requests wait for, and that runs as long as the member. */
    void watchClosely(String name, EventLoop other) {
        watched.put(name, new Watched("the thread " + name, other, () -> {}, 1, timeout, false));
    }

    /** Like {@link #watchClosely}, for a loop that waits for fsync. Its stall is no {@link #livenessFault}. */
    void watchWriter(String name, EventLoop other) {
        watched.put(name, new Watched("the thread " + name, other, () -> {}, 1, timeout, true));
    }

    /** Watches a disk by a probe on the loop that writes to it. */
    public void watchDisk(String what, EventLoop writer, Probe probe) {
        watched.put(what, new Watched(what, writer, probe, DISK_ROUNDS, timeout, true));
    }

    public void start(Consensus consensus) {
        loop.schedule(ROUND, () -> round(consensus));
    }

    /** Ends the rounds, before the loops are closed. Blocks. */
    public void close() {
        stopped = true;
        loop.close();
    }

    /** Records that the stored data is corrupt. This lasts until the member stops. */
    public void corrupt(RuntimeException cause) {
        var next = CorruptionClassifier.of(cause)
                .orElseGet(() -> new Corruption(Corruption.Part.STORE, String.valueOf(cause.getMessage())));
        // Corruption of the log needs the larger repair.
        if (lost == null || next.part() == Corruption.Part.LOG) {
            lost = next;
        }
        if (corruption.compareAndSet(null, new MemberFault(true, String.valueOf(cause.getMessage())))) {
            LOG.atError()
                    .setCause(cause)
                    .addKeyValue(
                            "hint",
                            "unless --auto-repair repairs it, replace this member, or restore a backup: see"
                                    + " docs/operate/disaster-recovery.md")
                    .log("the data of this member is corrupt; it fails its health checks and transfers leadership");
        }
    }

    /** Returns what a repair must replace. */
    public Optional<Corruption> corruption() {
        return Optional.ofNullable(lost);
    }

    public boolean isCorrupt() {
        return corruption.get() != null;
    }

    public Optional<MemberFault> fault() {
        var corrupt = corruption.get();
        return Optional.ofNullable(corrupt == null ? stall : corrupt);
    }

    /** Like {@link #fault}, but ignores the disks, their writers, and long tasks, which may wait for a disk too. */
    public Optional<MemberFault> livenessFault() {
        var corrupt = corruption.get();
        return Optional.ofNullable(corrupt == null ? deadlock : corrupt);
    }

    private void round(Consensus consensus) {
        if (stopped) {
            return;
        }
        loop.schedule(ROUND, () -> round(consensus));
        rounds++;
        MemberFault found = null;
        MemberFault stuck = null;
        for (var each : watched.values()) {
            if (each.isStalled()) {
                var fault = new MemberFault(false, each.reason());
                found = found == null ? fault : found;
                stuck = stuck == null && !each.waitsForDisk ? fault : stuck;
            }
        }
        var before = stall;
        deadlock = stuck;
        stall = found;
        // A member that installs a large snapshot is healthy, but cannot lead.
        boolean nowIneligible = hasStoppedApplying(consensus)
                || fault().isPresent()
                || consensus.differs().getAsBoolean();
        if (ineligible != nowIneligible) {
            ineligible = nowIneligible;
            consensus.ineligible().accept(ineligible);
        }
        // Log last, because the log may be on the disk that hangs.
        if (before == null && found != null) {
            LOG.atWarn()
                    .addKeyValue("reason", found.reason())
                    .log("this member is stalled; it fails its health checks and transfers leadership");
        } else if (before != null && found == null) {
            LOG.info("this member is no longer stalled");
        }
    }

    private boolean hasStoppedApplying(Consensus consensus) {
        long applied = consensus.appliedIndex().getAsLong();
        boolean waits =
                applied == lastApplied && applied < consensus.commitIndex().getAsLong();
        lastApplied = applied;
        roundsWithoutApplying = waits ? roundsWithoutApplying + 1 : 0;
        return timeout.dividedBy(ROUND) <= roundsWithoutApplying;
    }

    /** A loop or a disk. */
    private final class Watched {
        private final String what;
        private final EventLoop other;
        private final Probe probe;
        private final int everyRounds;
        private final Duration limit;
        private final boolean waitsForDisk;

        private volatile boolean asked;
        private volatile @Nullable IOException failure;
        private long silentRounds;

        Watched(String what, EventLoop other, Probe probe, int everyRounds, Duration limit, boolean waitsForDisk) {
            this.what = what;
            this.other = other;
            this.probe = probe;
            this.everyRounds = everyRounds;
            this.limit = limit;
            this.waitsForDisk = waitsForDisk;
        }

        /** Counts a round, and sends the next probe if the last one has returned. */
        boolean isStalled() {
            boolean waiting = asked;
            silentRounds = waiting || failure != null ? silentRounds + 1 : 0;
            if (!waiting && rounds % everyRounds == 0) {
                asked = true;
                other.execute(this::respond);
            }
            return limit.dividedBy(ROUND) <= silentRounds;
        }

        private void respond() {
            try {
                probe.run();
                failure = null;
            } catch (IOException e) {
                failure = e;
            }
            asked = false;
        }

        String reason() {
            var failed = failure;
            return what
                    + (failed == null
                            ? " has not responded for " + limit.toSeconds() + " s"
                            : " is failing: " + failed);
        }
    }
}
