// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The blocking form of a {@link Client}, for platform and virtual threads. Thread-safe. It has no state of its own.
 *
 * <p>A request that fails throws a {@link KvorumException} with the caller's stack trace. An interrupt cancels the
 * request: a lock is not acquired, but a write may still be applied.
 */
public final class SyncClient {
    private final Client client;

    SyncClient(Client client) {
        this.client = client;
    }

    /** Waits for any future of a client or a recipe, as the other methods of this class do. */
    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (InterruptedException e) {
            future.cancel(false);
            throw e;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KvorumException error
                    ? error.withStackTrace()
                    : new CompletionException(e.getCause());
        }
    }

    /** See {@link KvClient#get(Get)}. */
    public GetResult get(Get request) throws InterruptedException {
        return await(client.keyValue().get(request));
    }

    /** See {@link KvClient#get(String)}. */
    public Optional<KvEntry> get(String key) throws InterruptedException {
        return await(client.keyValue().get(key));
    }

    /** Reads and decodes the value of one key. */
    public <T> Optional<T> get(String key, Codec<T> codec) throws InterruptedException {
        return get(key).map(entry -> entry.value(codec));
    }

    /** Encodes and writes the value of one key. */
    public <T> PutResult put(String key, T value, Codec<T> codec) throws InterruptedException {
        return put(Put.of(key, value, codec));
    }

    /** See {@link KvClient#put(Put)}. */
    public PutResult put(Put request) throws InterruptedException {
        return await(client.keyValue().put(request));
    }

    /** See {@link KvClient#put(String, String)}. */
    public PutResult put(String key, String value) throws InterruptedException {
        return await(client.keyValue().put(key, value));
    }

    /** See {@link KvClient#delete(Delete)}. */
    public DeleteResult delete(Delete request) throws InterruptedException {
        return await(client.keyValue().delete(request));
    }

    /** See {@link KvClient#delete(String)}. */
    public boolean delete(String key) throws InterruptedException {
        return await(client.keyValue().delete(key));
    }

    /** See {@link KvClient#txn(Txn)}. */
    public TxnResult txn(Txn request) throws InterruptedException {
        return await(client.keyValue().txn(request));
    }

    /**
     * Starts a watch whose changes the caller takes in a loop. Returns when a member has accepted it, so it reports
     * every later write of any client. That wait has no time limit.
     */
    public SyncWatch watch(WatchRequest request) throws InterruptedException {
        return SyncWatch.open(client.watch(), request);
    }

    /** See {@link Leases#hold(Duration)}. */
    public HeldLease hold(Duration ttl) throws InterruptedException {
        return await(client.leases().hold(ttl));
    }

    /** See {@link Locks#lock(LockRequest)}. */
    public HeldLock lock(LockRequest request) throws InterruptedException {
        return await(client.locks().lock(request));
    }

    /** See {@link Locks#lock(String)}. */
    public HeldLock lock(String name) throws InterruptedException {
        return await(client.locks().lock(name));
    }

    /** See {@link Locks#tryLock(LockRequest, Duration)}. */
    public Optional<HeldLock> tryLock(LockRequest request, Duration wait) throws InterruptedException {
        return await(client.locks().tryLock(request, wait));
    }

    /** See {@link Locks#tryLock(String, Duration)}. */
    public Optional<HeldLock> tryLock(String name, Duration wait) throws InterruptedException {
        return await(client.locks().tryLock(name, wait));
    }

    /**
     * Returns the entries of a range, all at one revision, in the order of their keys. The stream reads one page at a
     * time. It throws a {@link KvorumException} if a read fails: {@code COMPACTED} if the revision was compacted
     * meanwhile, and {@code REQUEST_CANCELED} if the thread is interrupted.
     *
     * @param request its limit applies to the whole stream; it must not be sorted in another order
     * @param pageSize the number of entries per read
     */
    public Stream<KvEntry> scan(Get request, int pageSize) {
        if (pageSize < 1 || request.sortBy() != Get.SortBy.KEY || request.order() == Get.Order.DESCENDING) {
            throw new IllegalArgumentException("a scan needs a positive page size, and ascending order by key");
        }
        long limit = request.limit() == 0 ? Long.MAX_VALUE : request.limit();
        var pages = new Pages(request.limit(Math.min(limit, pageSize)));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, Spliterator.ORDERED), false)
                .limit(limit);
    }

    /** Returns the error of an iterator that was interrupted, and keeps the interrupt. */
    static KvorumException interrupted() {
        Thread.currentThread().interrupt();
        return new KvorumException(ErrorCode.REQUEST_CANCELED, "the thread was interrupted").withStackTrace();
    }

    private final class Pages implements Iterator<KvEntry> {
        private Optional<Get> next;
        private Iterator<KvEntry> page = Collections.emptyIterator();

        Pages(Get first) {
            next = Optional.of(first);
        }

        @Override
        public boolean hasNext() {
            if (!page.hasNext() && next.isPresent()) {
                try {
                    var result = get(next.get());
                    next = next.get().nextPage(result);
                    page = result.entries().iterator();
                } catch (InterruptedException e) {
                    throw interrupted();
                }
            }
            return page.hasNext();
        }

        @Override
        public KvEntry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.next();
        }
    }
}
