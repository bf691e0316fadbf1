// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Listing;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Wire;

/** The reads and the watches of an API server, during one run. Belongs to the event loop. */
final class ApiServer {

    private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int NAMESPACES = 16;

    private final Run run;
    private final Function<Resource, Link> links;
    private final Map<Resource, Watcher> watchers = new EnumMap<>(Resource.class);
    private int lists;

    ApiServer(Run run, Function<Resource, Link> links) {
        this.run = run;
        this.links = links;
    }

    /** Reads everything by RangeStream and watches from there on; completes when all watches exist. */
    CompletableFuture<Void> start(Model model) {
        return forEachResource(resource -> new Listing(links.apply(resource), resource.prefix())
                .byStream()
                .thenCompose(list -> {
                    // Events may have expired.
                    if (resource != Resource.EVENTS && list.keys() != model.count(resource)) {
                        throw new IllegalStateException(
                                resource.prefix() + " has " + list.keys() + " keys, not " + model.count(resource));
                    }
                    return watcher(resource).start(links.apply(resource), list.revision());
                }));
    }

    private Watcher watcher(Resource resource) {
        return watchers.computeIfAbsent(resource, absent -> new Watcher(run, resource));
    }

    /**
     * Begins the periodic reads.
     *
     * @param phase from 0 to below 1; keeps the API servers from reading at the same time
     */
    void read(Timing timing, double phase) {
        run.every(
                READ_NANOS,
                phase,
                due -> catchUp(Resource.PODS).thenRun(() -> run.record(run.reads, Ticks.nanos() - due)));
        run.every(
                timing.scanNanos(),
                phase,
                due -> forEachResource(resource -> new Listing(links.apply(resource), resource.prefix()).keysOnly()));
        run.every(timing.scanNanos(), (phase + 0.5) % 1, due -> listNamespace());
    }

    private CompletableFuture<Listing> listNamespace() {
        String namespace = Sources.NAMESPACE_STEM + Integer.toHexString(lists++ % NAMESPACES);
        return new Listing(links.apply(Resource.PODS), Resource.PODS.prefix() + namespace + "/").byPages();
    }

    /** A consistent read from the cache: reads the current revision, and waits until the watch has reached it. */
    private CompletableFuture<Void> catchUp(Resource resource) {
        return currentRevision(links.apply(resource)).thenCompose(watcher(resource)::reach);
    }

    /** Completes when all watches have reached the current revision. */
    CompletableFuture<Void> catchUp() {
        return forEachResource(this::catchUp);
    }

    /** Reads an absent key, linearizably. */
    static CompletableFuture<Long> currentRevision(Link link) {
        AtomicLong revision = new AtomicLong();
        return Exchange.start(
                        link,
                        Method.RANGE,
                        out -> Wire.bytes(out, 1, Resource.PODS.prefix().getBytes(StandardCharsets.US_ASCII)),
                        response -> revision.set(response.find(1) ? Txns.revision(response) : 0))
                .thenApply(done -> revision.get());
    }

    void stop() {
        watchers.values().forEach(Watcher::stop);
    }

    private static CompletableFuture<Void> forEachResource(Function<Resource, CompletableFuture<?>> work) {
        return CompletableFuture.allOf(Stream.of(Resource.values()).map(work).toArray(CompletableFuture<?>[]::new));
    }
}
