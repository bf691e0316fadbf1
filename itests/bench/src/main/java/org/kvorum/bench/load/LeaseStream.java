// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.kvorum.bench.h2.Call;
import org.kvorum.bench.h2.Http2Connection;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;

/**
 * Keeps many leases alive as Go's client does: twice a second, it sends all renewals that are due on one stream. A
 * lease without a response for a whole TTL is an error. The state belongs to the loop of the link.
 */
public final class LeaseStream extends Call {

    private static final int LEASES = 50_000;
    private static final int GRANTS_AT_ONCE = 500;
    private static final Duration TTL = Duration.ofSeconds(10);

    private final Link link;
    private final Queue<Lease> resting = new ArrayDeque<>();
    private final Queue<Lease> sent = new ArrayDeque<>();
    private final Histogram latencies = new Histogram(3);
    private final AtomicLong renewals = new AtomicLong();
    private final Map<String, Long> errors = new TreeMap<>();
    private int grants;

    /** A lease, with the times of its last response and its last request. */
    private record Lease(long id, long renewedNanos, long sentNanos) {}

    private LeaseStream(Link link) {
        this.link = link;
    }

    /** Grants the leases during one TTL, and measures two more. */
    public static Result run(Engine engine) throws InterruptedException {
        LeaseStream stream = new LeaseStream(engine.links().all().get(0));
        var loop = stream.link.loop();
        loop.execute(() -> stream.link.whenUp(stream::start));
        Meter meter = engine.meter(stream.renewals::get);
        engine.await(new CompletableFuture<>(), TTL, "lease-stream (granting)", meter);
        loop.execute(stream.latencies::reset);
        Meter.Reading before = meter.read();
        engine.await(new CompletableFuture<>(), TTL.plus(TTL), "lease-stream", meter);
        return CompletableFuture.supplyAsync(() -> stream.result(before, meter.read()), loop)
                .join();
    }

    private void start(Http2Connection connection) {
        connection.open(this, Method.LEASE_KEEP_ALIVE);
        for (int i = 0; i < GRANTS_AT_ONCE; i++) {
            grant();
        }
        var unused = link.loop().scheduleAtFixedRate(() -> renew(connection), 0, 500, TimeUnit.MILLISECONDS);
    }

    private void grant() {
        if (grants++ < LEASES) {
            // A failed grant shows as a lost lease.
            var unused = Exchange.start(
                            link,
                            Method.LEASE_GRANT,
                            out -> Wire.number(out, 1, TTL.toSeconds()),
                            granted -> resting.add(new Lease(granted.findNumber(2), Ticks.nanos(), 0)))
                    .whenComplete((done, failure) -> grant());
        }
    }

    private void renew(Http2Connection connection) {
        long now = Ticks.nanos();
        while (!resting.isEmpty() && now - resting.element().renewedNanos() > TTL.toNanos() / 3) {
            Lease due = resting.remove();
            sent.add(new Lease(due.id(), due.renewedNanos(), now));
            connection.send(this, out -> Wire.number(out, 1, due.id()), false);
        }
        connection.flush();
    }

    @Override
    protected void onMessage(ByteBuf in, int offset, int length) {
        Lease lease = sent.remove();
        WireReader response = new WireReader().reset(in, offset, length);
        latencies.recordValue(Ticks.nanos() - lease.sentNanos());
        if (response.findNumber(2) == lease.id() && response.findNumber(3) > 0 && isAlive(lease)) {
            renewals.incrementAndGet();
            resting.add(new Lease(lease.id(), Ticks.nanos(), 0));
        }
    }

    @Override
    protected void onClosed(int grpcStatus, String message) {
        errors.put("the stream has ended: " + message, 1L);
    }

    private static boolean isAlive(Lease lease) {
        return Ticks.nanos() - lease.renewedNanos() < TTL.toNanos();
    }

    private Result result(Meter.Reading before, Meter.Reading after) {
        long alive = resting.size() + sent.stream().filter(LeaseStream::isAlive).count();
        if (alive < LEASES) {
            errors.put("lost leases", LEASES - alive);
        }
        return Result.between("lease-stream", 1, before, after, Map.copyOf(errors), latencies.copy());
    }
}
