// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.env.Environment;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.http.EventLoops;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Creates the event loops of the client edge while the member starts.
 *
 * <p>The edge needs most of its start time to load the classes of Netty and gRPC. A thread does this while the member
 * recovers, not afterwards.
 */
@Component(service = ClientLoops.class, immediate = true)
public final class ClientLoops {
    private final CompletableFuture<EventLoops> loops = new CompletableFuture<>();
    private final Environment environment;
    private EventLoop maker;

    /** Creates the component. */
    @Activate
    public ClientLoops(@Reference(name = "environment") Environment environment) {
        this.environment = environment;
    }

    /** Starts to create the loops. */
    @Activate
    void start() {
        maker = environment.newEventLoop("kvorum-rpc-start", loops::completeExceptionally);
        maker.execute(() -> {
            var started = EventLoops.start(environment.processors());
            loops.complete(started);
            started.startThreads();
        });
    }

    /** Waits for the loops and returns them. */
    EventLoops await() {
        return loops.join();
    }

    @Deactivate
    void close() {
        // If the loops could not be created, there is nothing to close.
        loops.thenAccept(EventLoops::close).exceptionally(failure -> null).join();
        maker.close();
    }
}
