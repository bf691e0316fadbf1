// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.SimulatedClients;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.DistributedReadWriteLock;
import org.kvorum.client.recipe.DistributedSemaphore;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.recipe.PrefixCache;
import org.kvorum.client.recipe.ServiceDiscovery;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;

/**
 * An application that uses the production client: it writes, watches, caches, registers, campaigns and locks at random.
 * It abandons futures, and its listeners throw.
 */
// The checks look at the effects, and a future equals only itself.
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
final class ClientApp {
    static final String NAMESPACE = "app/";
    static final int KEYS = 4;
    static final int PERMITS = 2;
    private static final int WATCHES_MAX = 12;
    private static final int LARGE_VALUES_MAX = 8;

    /** What a listener throws on purpose. */
    static final class ListenerFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final String name;
    final SimConnector connector;
    private final Run run;
    private final Dice dice;
    private final KvorumClient owner;
    private final org.kvorum.api.client.Client client;
    private final Duration ttl;

    /** The futures that the application still waits for, with what they are for. */
    private final Map<CompletableFuture<?>, String> pending = new LinkedHashMap<>();

    private final List<Watcher> watchers = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private @Nullable PrefixCache cache;
    private @Nullable ServiceDiscovery discovery;
    private @Nullable Candidacy candidacy;
    private @Nullable HeldLease lease;
    private @Nullable HeldLock lock;
    private @Nullable CompletableFuture<?> locking;
    private final List<CompletableFuture<HeldLock>> sharing = new ArrayList<>();

    /** The read locks, write locks and permits that it has not closed, with their kinds. */
    private final Map<HeldLock, String> shares = new LinkedHashMap<>();

    private boolean leads;
    private boolean active = true;
    private int largeValues;

    ClientApp(Run run, String name, EventLoop network) {
        this.run = run;
        this.name = name;
        this.dice = new Dice(run.scenario.seed(), name);
        this.connector = new SimConnector(run, name, network);
        this.ttl = Duration.ofSeconds(dice.oneOf(List.of(3, 5, 10)));
        this.largeValues = run.scenario.get(Scenario.QUOTA_BYTES) == 0 && dice.chance(0.05) ? LARGE_VALUES_MAX : 0;
        var choices = new ArrayList<>(List.of(SimConnector.SERVICE, SimConnector.LOAD_BALANCER));
        if (ClientApps.MEMBER_FAULTS.stream().noneMatch(run.scenario::has)) {
            choices.add(run.applications.machines().stream()
                    .map(machine -> machine + ":2379")
                    .collect(Collectors.joining(",")));
        }
        var endpoints = dice.oneOf(choices);
        var timeout = Duration.ofSeconds(dice.oneOf(List.of(0, 2, 10, 10)));
        say("uses " + endpoints + " with the timeout " + timeout + " and the TTL " + ttl);
        this.owner = SimulatedClients.connect(
                KvorumClient.builder().endpoints(endpoints).timeout(timeout), connector);
        this.client = owner.namespace(NAMESPACE);
    }

    void start() {
        WatchListener throwing = (revision, events) -> mayThrow();
        open("cache", () -> PrefixCache.open(client, "data/", throwing), opened -> cache = opened);
        open(
                "discovery",
                () -> ServiceDiscovery.open(client, "service", addresses -> mayThrow()),
                opened -> discovery = opened);
        open("registration", () -> ServiceDiscovery.register(client, "service", name, ttl), opened -> {});
        holdLease();
        campaign();
        act();
    }

    private void say(String text) {
        run.trace.add(() -> name + " " + text);
    }

    private void require(boolean condition, String checker, Supplier<String> message) {
        if (!condition) {
            run.violation(checker, name + " " + message.get());
        }
    }

    private void mayThrow() {
        if (active && dice.chance(0.05)) {
            run.trace.count("listeners that throw");
            throw new ListenerFailure();
        }
    }

    /** Waits for a future; the action gets {@code null} after a failure. */
    private <T> void await(String purpose, CompletableFuture<T> future, Consumer<@Nullable T> then) {
        pending.put(future, purpose);
        future.whenComplete((value, failure) -> {
            pending.remove(future);
            try {
                if (failure != null) {
                    say("fails to " + purpose + ": " + failure);
                    var cause = Futures.unwrap(failure);
                    require(
                            cause instanceof KvorumException || cause instanceof CancellationException,
                            "client",
                            () -> "gets " + World.stack(cause));
                }
                then.accept(value);
            } catch (RuntimeException e) {
                run.applications.broken(e);
            }
        });
    }

    private void later(long millisMax, Runnable action) {
        run.applications.later(dice.millis(0, millisMax), () -> connector.execute(action));
    }

    /** Opens a recipe. Only its first attempt may fail. */
    private <T extends AutoCloseable> void open(
            String what, Supplier<CompletableFuture<T>> opening, Consumer<T> opened) {
        var done = new CompletableFuture<Void>();
        pending.put(done, "have a " + what);
        await("open the " + what, opening.get(), recipe -> {
            if (recipe == null) {
                later(1000, () -> {
                    open(what, opening, opened);
                    pending.remove(done);
                });
                return;
            }
            pending.remove(done);
            opened.accept(recipe);
            resources.add(recipe);
        });
    }

    private void holdLease() {
        open("lease", () -> client.leases().hold(ttl), held -> {
            lease = held;
            held.lost().thenRun(() -> {
                say("has lost its lease");
                run.trace.count("lost leases");
                holdLease();
            });
        });
    }

    private void campaign() {
        candidacy = new Election(client, "election").campaign(name, ttl, new Candidacy.Listener() {
            @Override
            public void elected(HeldLock leadership) {
                say("is elected");
                run.trace.count("elections");
                require(!leads, "election", () -> "is elected twice in a row");
                leads = true;
                mayThrow();
            }

            @Override
            public void deposed() {
                say("is deposed");
                require(leads, "election", () -> "is deposed without being elected");
                leads = false;
                mayThrow();
            }
        });
    }

    private void act() {
        if (!active) {
            return;
        }
        later(600, this::act);
        switch (dice.below(16)) {
            case 0, 1, 2 -> put(dice.below(KEYS), revision -> {});
            case 3 -> await("delete", client.keyValue().delete("data/gone"), deleted -> {});
            case 4 -> await("put", client.keyValue().put("data/gone", name), written -> {});
            case 5, 6 -> watch();
            case 7 -> abandon(dice.chance(0.5) ? client.leases().hold(ttl) : PrefixCache.open(client, "data/"));
            case 8 -> resign();
            case 9, 10, 11 -> share();
            case 12 -> readOwnWrite();
            default -> lock();
        }
    }

    /** Gives up an acquisition at once, or closes its result. */
    private void abandon(CompletableFuture<? extends AutoCloseable> acquiring) {
        var derived = acquiring.thenAccept(this::close);
        later(20, () -> derived.cancel(true));
    }

    private void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            run.applications.broken(e);
        }
    }

    private void resign() {
        var old = candidacy;
        if (old != null && dice.chance(0.3)) {
            candidacy = null;
            await("resign", old.release(), resigned -> campaign());
        }
    }

    void put(int key, LongConsumer then) {
        var value = largeValues-- > 0 ? "x".repeat(400_000) : name + dice.below(1000);
        await(
                "put",
                client.keyValue().put("data/" + key, value),
                written -> then.accept(written == null ? 0 : written.revision()));
    }

    // ------------------------------------------------------------ locks

    private void lock() {
        if (locking != null) {
            return;
        }
        var shared = lease;
        var request = shared != null && dice.chance(0.5)
                ? LockRequest.of("lock").lease(shared)
                : LockRequest.of("lock").ttl(ttl);
        var attempt = dice.chance(0.5)
                ? client.locks().lock(request).thenApply(Optional::of)
                : client.locks().tryLock(request, dice.chance(0.3) ? Duration.ZERO : dice.millis(1, 2000));
        locking = attempt;
        say("waits for the lock" + (request.lease().isPresent() ? " with its lease" : ""));
        if (dice.chance(0.4)) {
            later(dice.chance(0.5) ? 30 : 2000, () -> {
                if (attempt.cancel(true)) {
                    run.trace.count("abandoned locks");
                }
            });
        }
        await("lock", attempt, result -> {
            if (result == null || result.isEmpty()) {
                locking = null;
                return;
            }
            var held = result.get();
            lock = held;
            say("has the lock " + held.key().toStringUtf8() + " of revision " + held.revision());
            run.applications.locked(this, held);
            later(1500, () -> {
                say("closes the lock");
                held.close();
                lock = null;
                locking = null;
            });
        });
    }

    /** Takes a read lock, a write lock or a permit, for a while. */
    private void share() {
        if (sharing.size() + shares.size() >= 3) {
            return;
        }
        var kind = dice.oneOf(List.of("read", "write", "permit", "permit"));
        var readWrite = new DistributedReadWriteLock(client, "rw", ttl);
        var attempt = switch (kind) {
            case "read" -> readWrite.readLock();
            case "write" -> readWrite.writeLock();
            default -> new DistributedSemaphore(client, "pool", PERMITS, ttl).acquire();
        };
        sharing.add(attempt);
        await("get a " + kind, attempt, held -> {
            sharing.remove(attempt);
            if (held != null) {
                run.trace.count("shares of the kind " + kind);
                shares.put(held, kind);
                run.applications.checkExclusion();
                later(3000, () -> {
                    held.close();
                    shares.remove(held);
                });
            }
        });
    }

    /** Returns the kinds of the read locks, write locks and permits that it believes to hold. */
    Stream<String> shares() {
        return shares.keySet().stream().filter(HeldLock::isHeld).map(shares::get);
    }

    /** Waits for the cache to show a revision that changed a key outside of it, and so an earlier write. */
    private void readOwnWrite() {
        var own = cache;
        put(0, revision -> {
            if (own == null || revision == 0) {
                return;
            }
            await("put", client.keyValue().put("outside", name), written -> {
                var waiting = own.awaitRevision(written == null ? revision : written.revision());
                // After a restore, the revision may never come.
                later(20_000, () -> waiting.cancel(false));
                waiting.thenRun(() -> {
                    run.trace.count("revisions that a cache has reached");
                    long shown = own.get("data/0").map(KvEntry::modRevision).orElse(0L);
                    require(
                            shown >= revision || run.applications.disasters() > 0,
                            "cache",
                            () -> "reads revision " + shown + " after its write " + revision);
                });
            });
        });
    }

    boolean holdsLock() {
        return lock != null && lock.isHeld();
    }

    boolean isLeader() {
        return candidacy != null && candidacy.isLeader();
    }

    // ------------------------------------------------------------ watches

    private void watch() {
        if (watchers.size() == WATCHES_MAX || (!watchers.isEmpty() && dice.chance(0.2))) {
            watchers.remove(dice.below(watchers.size())).watching.close();
        }
        var watcher = new Watcher(dice.chance(0.5));
        watchers.add(watcher);
        put(dice.below(KEYS), revision -> {
            watcher.ownWrite = revision;
            watcher.checkOwnWrite();
        });
    }

    /** The numbered keys are never deleted, so a missed change shows as a gap in their versions. */
    private final class Watcher implements WatchListener {
        private final int disasters = run.applications.disasters();
        private final boolean continues;
        private final Watch.Watching watching;
        private final Map<String, Long> versions = new HashMap<>();
        private long first;
        private long last;
        private long ownWrite;
        private boolean skipped;

        Watcher(boolean continues) {
            this.continues = continues;
            this.watching = client.watch().watch(WatchRequest.prefix("data/"), this);
            await("create a watch", watching.created(), created -> {});
        }

        /** A disaster may have removed the write, or the watch may have begun in the lost cluster. */
        void checkOwnWrite() {
            require(
                    first <= ownWrite
                            || ownWrite == 0
                            || skipped
                            || disasters != run.applications.disasters()
                            || run.applications.isRecovering(),
                    "watch",
                    () -> "begins a watch at " + first + ", after its own write " + ownWrite);
        }

        @Override
        public void changed(long revision, List<KeyEvent> events) {
            require(last < revision, "watch", () -> "gets revision " + revision + " after " + last);
            first = first == 0 ? revision : first;
            last = revision;
            checkOwnWrite();
            for (var event : events) {
                var before = versions.put(event.keyText(), event.entry().version());
                require(
                        before == null
                                || event.keyText().equals("data/gone")
                                || before + 1 == event.entry().version()
                                || run.applications.mayHaveUndetectableRestore(),
                        "watch",
                        () -> "has a gap between version " + before + " and "
                                + event.entry().version() + " of " + event.keyText());
            }
            mayThrow();
        }

        @Override
        public void compacted(long fromRevision, long nextRevision) {
            run.trace.count("compactions that watches notice");
            if (!continues) {
                WatchListener.super.compacted(fromRevision, nextRevision);
            }
            skipped = true;
            last = Math.max(last, nextRevision - 1);
            versions.clear();
        }

        @Override
        public void ended(KvorumException reason) {
            say("has a watch that ends: " + reason.getMessage());
            run.trace.count("watches that end with " + reason.code());
            watchers.remove(this);
            require(
                    switch (reason.code()) {
                        case COMPACTED -> !continues;
                        case HISTORY_CHANGED -> run.applications.disasters() > 0;
                        default ->
                            run.scenario.get(Scenario.FAULTS).stream().anyMatch(ClientApps.MEMBER_FAULTS::contains);
                    },
                    "watch",
                    () -> "has a watch that ends without a cause: " + reason.getMessage());
        }
    }

    // ------------------------------------------------------------ the end

    /** Starts nothing new, and gives up the lock. */
    void settle() {
        active = false;
        largeValues = 0;
        connector.execute(() -> Optional.ofNullable(locking).ifPresent(attempt -> attempt.cancel(true)));
        connector.execute(() -> List.copyOf(sharing).forEach(attempt -> attempt.cancel(true)));
    }

    /** Returns what does not work yet. */
    List<String> problems(List<KvEntry> data, List<String> applications, List<Long> leases, boolean exact) {
        var problems = new ArrayList<String>();
        pending.values().forEach(purpose -> problems.add("waits to " + purpose));
        if (exact && cache != null && !cache.entries().equals(data)) {
            problems.add("has a cache at revision " + cache.revision() + " that differs from the store");
        }
        if (exact && cache != null && cache.isStale()) {
            problems.add("has a stale cache");
        }
        if (exact && discovery != null && !discovery.addresses().equals(applications)) {
            problems.add("finds " + discovery.addresses());
        }
        if (lease == null || !lease.isHeld() || !leases.contains(lease.id())) {
            problems.add("has no lease");
        }
        if (isLeader() != leads) {
            problems.add("was not told whether it leads");
        }
        return problems.stream().map(problem -> name + " " + problem).toList();
    }

    /** Returns whether all watches have reported a revision, and the cache has it. */
    boolean hasSeen(long revision) {
        return watchers.stream().allMatch(watcher -> watcher.last >= revision)
                && cache != null
                && cache.revision() >= revision;
    }

    /** Closes everything but the client. */
    void closeAll() {
        watchers.forEach(watcher -> watcher.watching.close());
        resources.forEach(this::close);
        Optional.ofNullable(candidacy).ifPresent(Candidacy::close);
    }

    void shutDown() {
        owner.shutdownNow();
    }
}
