// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.WireReader;

/** Clients that write pods in a closed loop until they are closed: five versions of each, with compares. */
public final class Churn implements AutoCloseable {

    private static final int CLIENTS = 64;

    private final Contents contents;
    private final History history;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private volatile boolean closed;

    Churn(List<Link> links, Contents contents, History history) {
        this.contents = contents;
        this.history = history;
        for (int i = 0; i < CLIENTS; i++) {
            write(links.get(i % links.size()), newPod());
        }
    }

    /** Fails when a write has failed; never completes otherwise. */
    public CompletableFuture<Void> failure() {
        return failure;
    }

    private StoredObject newPod() {
        return new StoredObject(Resource.PODS, history.newPods(1));
    }

    private void write(Link link, StoredObject pod) {
        var unused = Exchange.start(
                        link,
                        Method.TXN,
                        out -> Txns.write(out, contents, Write.put(pod), 0),
                        response -> written(pod, response))
                .whenComplete((done, cause) -> {
                    if (cause != null) {
                        failure.completeExceptionally(cause);
                    } else if (!closed) {
                        write(link, pod.version < History.VERSIONS ? pod : newPod());
                    }
                });
    }

    private void written(StoredObject pod, WireReader response) {
        pod.modRevision = Txns.revisionIfSucceeded(response);
        if (pod.modRevision == 0) {
            throw new IllegalStateException("the compare of a pod's write did not hold");
        }
        history.written(pod.modRevision, 1);
    }

    /** Sends no further writes, and does not wait for the running ones. */
    @Override
    public void close() {
        closed = true;
    }
}
