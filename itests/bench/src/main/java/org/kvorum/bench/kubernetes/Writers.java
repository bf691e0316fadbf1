// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.GrpcStatus;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.WireReader;

/**
 * Sends the writes of a model in an open loop: they are due at random times with a fixed mean rate, whatever the server
 * does, and their latency counts from then. Belongs to the event loop.
 */
final class Writers {

    /** Three API servers admit 200 mutating requests each, by default. */
    private static final int IN_FLIGHT_MAX = 600;

    private final Run run;
    private final Model model;
    private final Contents contents;
    private final Function<Resource, Link> links;
    private final EventLeases leases;
    private final AtomicLong answered;
    private final SplittableRandom random = new SplittableRandom(1);
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private double meanGapNanos;
    private long dueNanos;
    private int inFlight;
    private boolean timerArmed;

    /**
     * @param links chooses the connection for a write
     * @param answered counts the answered writes
     */
    Writers(
            Run run,
            Model model,
            Contents contents,
            Function<Resource, Link> links,
            EventLeases leases,
            AtomicLong answered) {
        this.run = run;
        this.model = model;
        this.contents = contents;
        this.links = links;
        this.leases = leases;
        this.answered = answered;
    }

    /** Begins; completes when the run is over and all its writes are answered. */
    CompletableFuture<Void> start(double perSecond) {
        meanGapNanos = 1e9 / perSecond;
        dueNanos = Ticks.nanos();
        dispatch();
        return finished;
    }

    private void dispatch() {
        long now = Ticks.nanos();
        while (!run.isOver(dueNanos) || !model.isBetweenCycles()) {
            if (dueNanos - now > 0 && !run.isOver(dueNanos)) {
                wake();
                return;
            }
            if (run.failure.isDone()
                    || inFlight == IN_FLIGHT_MAX
                    || model.peek().object().busy) {
                return;
            }
            // The rest of the last cycle is sent at once.
            new Request(model.take(), dueNanos - now > 0 ? now : dueNanos).send();
            dueNanos += (long) (random.nextExponential() * meanGapNanos);
        }
        if (inFlight == 0) {
            finished.complete(null);
        }
    }

    private void wake() {
        if (!timerArmed) {
            timerArmed = true;
            run.at(dueNanos, () -> {
                timerArmed = false;
                dispatch();
            });
        }
    }

    private final class Request extends Call {
        private final Write write;
        private final long sinceNanos;
        private long digest;
        private long revision;

        Request(Write write, long sinceNanos) {
            this.write = write;
            this.sinceNanos = sinceNanos;
        }

        void send() {
            inFlight++;
            write.object().busy = true;
            Resource resource = write.object().resource;
            long lease = resource == Resource.EVENTS ? leases.next() : 0;
            links.apply(resource).whenUp(connection -> {
                connection.unary(this, Method.TXN, out -> digest = Txns.write(out, contents, write, lease));
                connection.flush();
            });
        }

        @Override
        protected void onMessage(ByteBuf in, int offset, int length) {
            revision = Txns.revisionIfSucceeded(new WireReader().reset(in, offset, length));
        }

        @Override
        protected void onClosed(int grpcStatus, String message) {
            if (grpcStatus != GrpcStatus.OK) {
                run.fail(new IOException("a write has failed, " + GrpcStatus.name(grpcStatus) + ": " + message));
                return;
            }
            try {
                succeeded();
            } catch (IllegalStateException wrong) {
                run.fail(wrong);
            }
        }

        private void succeeded() {
            StoredObject object = write.object();
            if (revision == 0) {
                throw new IllegalStateException("a compare with mod revision " + object.modRevision + " did not hold");
            }
            long now = Ticks.nanos();
            object.modRevision = revision;
            object.busy = false;
            inFlight--;
            answered.incrementAndGet();
            run.record(run.writes, now - sinceNanos);
            run.checkDelay(now - sinceNanos);
            run.ledger.answered(revision, digest, sinceNanos, now);
            dispatch();
        }
    }
}
