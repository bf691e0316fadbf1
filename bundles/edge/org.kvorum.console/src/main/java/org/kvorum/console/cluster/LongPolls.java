// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.Json;

/**
 * Pages that wait for new data. All methods but {@link #close} must be called on the event loop.
 *
 * @param <S> describes the data that a page has already
 */
final class LongPolls<S> implements AutoCloseable {
    /** A page gets a response after this time, also without new data. So a page that has left is forgotten, too. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final EventLoop loop;
    private final Function<S, Json> data;
    private final List<Page<S>> pages = new ArrayList<>();

    private record Page<S>(S seen, CompletableFuture<Json> response) {}

    /**
     * Creates an object without pages.
     *
     * @param data returns the current data for a page
     */
    LongPolls(EventLoop loop, Function<S, Json> data) {
        this.loop = loop;
        this.data = data;
    }

    boolean isEmpty() {
        return pages.isEmpty();
    }

    void add(S seen, CompletableFuture<Json> response) {
        var page = new Page<>(seen, response);
        pages.add(page);
        loop.schedule(TIMEOUT, () -> {
            if (pages.remove(page)) {
                respond(page);
            }
        });
    }

    private void respond(Page<S> page) {
        page.response().complete(data.apply(page.seen()));
    }

    /** Responds to the pages whose data are old. */
    void respond(Predicate<S> isOld) {
        pages.removeIf(page -> {
            boolean old = isOld.test(page.seen());
            if (old) {
                respond(page);
            }
            return old;
        });
    }

    /** Responds to all pages that still wait. */
    @Override
    public void close() {
        loop.execute(() -> {
            pages.forEach(page -> page.response().completeExceptionally(new RequestException(ErrorCode.STOPPED)));
            pages.clear();
        });
    }
}
