// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;

/**
 * The queries that bundles of different members send to each other. Thread-safe.
 *
 * <p>The peer port may be open to unauthenticated clients. So a member does not trust a query that is sent to it: it
 * gets only a ticket, and with that fetches the query from the address that the member list has for the sender. This
 * also tells the sender whether its query has arrived.
 */
public final class MemberQueries {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(3);

    private final long memberId;
    private final LongFunction<Optional<MemberInfo>> members;
    private final Supplier<PeerClient> client;
    private final EventLoop timers;
    private final RandomGenerator random;
    private final Map<String, Function<String, CompletionStage<Bytes>>> handlers = new ConcurrentHashMap<>();

    /** The queries that have not been fetched, by the name that their receiver will send. */
    private final Map<PeerQuery, String> unfetched = new ConcurrentHashMap<>();

    /**
     * Creates an object without topics.
     *
     * @param members finds a member in the member list
     */
    public MemberQueries(
            long memberId,
            LongFunction<Optional<MemberInfo>> members,
            Supplier<PeerClient> client,
            EventLoop timers,
            RandomGenerator random) {
        this.memberId = memberId;
        this.members = members;
        this.client = client;
        this.timers = timers;
        this.random = random;
    }

    /** See {@link MemberCluster#query}. */
    public CompletableFuture<Optional<Bytes>> ask(long id, String topic, String query, Duration timeout) {
        var receiver = members.apply(id);
        if (receiver.isEmpty()) {
            return RequestException.failed(ErrorCode.MEMBER_NOT_FOUND);
        }
        var ticket = new UUID(random.nextLong(), random.nextLong()).toString();
        var fetch = new PeerQuery(id, topic, ticket);
        unfetched.put(fetch, query);
        var response = new CompletableFuture<Optional<Bytes>>();
        var timer = timers.schedule(FETCH_TIMEOUT, () -> {
            if (unfetched.remove(fetch) != null) {
                response.completeExceptionally(new RequestException(ErrorCode.UNREACHABLE));
            }
        });
        var _ = client.get()
                .respond(receiver.get().peerUrls(), new PeerQuery(memberId, topic, ticket), timeout)
                .whenComplete((text, failure) -> {
                    timer.cancel();
                    boolean fetched = unfetched.remove(fetch) == null;
                    if (failure == null && text.isPresent() == fetched) {
                        response.complete(text);
                    } else {
                        response.completeExceptionally(
                                new RequestException(fetched ? ErrorCode.TIMEOUT : ErrorCode.UNREACHABLE));
                    }
                });
        return response;
    }

    /** See {@link MemberCluster#handleQueries}. */
    public Cancellable register(String topic, Function<String, CompletionStage<Bytes>> handler) {
        handlers.put(topic, handler);
        return () -> handlers.remove(topic, handler);
    }

    /** See {@link PeerService#respond}. */
    public CompletionStage<Optional<Bytes>> respond(PeerQuery named) {
        var handler = handlers.get(named.topic());
        var sender = members.apply(named.sender());
        CompletionStage<Optional<Bytes>> none = CompletableFuture.completedFuture(Optional.empty());
        if (handler == null || sender.isEmpty()) {
            return none;
        }
        return client.get()
                .fetchQuery(
                        sender.get().peerUrls(), new PeerQuery(memberId, named.topic(), named.ticket()), FETCH_TIMEOUT)
                .thenCompose(query ->
                        query.isEmpty() ? none : handler.apply(query.get()).thenApply(Optional::of));
    }

    /** See {@link PeerService#fetchQuery}. */
    public Optional<String> fetchQuery(PeerQuery fetch) {
        return Optional.ofNullable(unfetched.remove(fetch));
    }
}
