// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Progress;

/** The client of a member that is filled with pods and their history. It outlasts restarts. One thread at a time. */
public final class PodStore implements AutoCloseable {

    private static final int CONNECTIONS = 4;
    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(2);

    private final Engine engine;
    private final Contents contents;
    private final History history = new History();
    private final SplittableRandom random = new SplittableRandom(1);

    /** Connects to a new store. */
    public PodStore(InetSocketAddress member, Contents contents, Progress progress)
            throws IOException, InterruptedException {
        this.engine = Engine.open(List.of(member), CONNECTIONS, 1, Optional::empty, progress);
        this.contents = contents;
    }

    /** Returns a connection for other requests. */
    public Link link() {
        return engine.links().all().get(0);
    }

    /** Adds pods until the values of all stored versions have about this size. */
    public void fill(double bytes) throws InterruptedException {
        long missing = (long) (bytes / contents.podBytes()) - history.versions();
        if (missing > 0) {
            HistoryFill fill = new HistoryFill(contents, history, missing);
            engine.runAll(fill, fill.operations());
        }
    }

    /** Returns the number of answered puts. */
    public long writes() {
        return history.writes();
    }

    /** Reads a page of 500 pods, which begins at a random one in the first half of the keys. */
    public void readPage() throws IOException, InterruptedException {
        byte[] middle = (Resource.PODS.prefix() + Sources.NAMESPACE_STEM + "8").getBytes(StandardCharsets.US_ASCII);
        byte[] from;
        do {
            from = contents.key(Resource.PODS, random.nextLong(history.pods()));
        } while (Arrays.compare(from, middle) >= 0);
        Listing page = new Listing(link(), Resource.PODS.prefix(), from);
        Exchange.await(page.nextPage(), ANSWER_LIMIT, "a page");
        if (page.keys() != Listing.PAGE_KEYS) {
            throw new IllegalStateException("a page has " + page.keys() + " keys");
        }
    }

    /** Reads all pods with RangeStream. */
    public void readAll() throws IOException, InterruptedException {
        Exchange.await(new Listing(link(), Resource.PODS.prefix()).byStream(), ANSWER_LIMIT, "a stream");
    }

    /** Lets the member hash all versions. */
    public void hash() throws IOException, InterruptedException {
        Exchange.await(Exchange.start(link(), Method.HASH_KV, out -> {}, response -> {}), ANSWER_LIMIT, "a hash");
    }

    /** Begins to write as fast as the member answers. */
    public Churn churn() {
        return new Churn(engine.links().all(), contents, history);
    }

    /** Compacts the older half of the history; completes when the member has removed it. */
    public CompletableFuture<Void> compactHalf() {
        long revision = history.compactHalf();
        return Exchange.start(link(), Method.COMPACT, out -> Compactor.write(out, revision, true), response -> {});
    }

    /** Checks that the member has the revisions of all answered writes. */
    public void requireAnsweredWrites() throws IOException, InterruptedException {
        long answered = history.revision();
        long current = Exchange.await(ApiServer.currentRevision(link()), ANSWER_LIMIT, "a read");
        if (current < answered) {
            throw new IllegalStateException("revision " + answered + " was answered, but the store has " + current);
        }
    }

    @Override
    public void close() {
        engine.close();
    }
}
