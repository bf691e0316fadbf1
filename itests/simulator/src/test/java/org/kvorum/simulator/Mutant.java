// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Fault.BLACKOUT;
import static org.kvorum.simulator.Fault.DELAY;
import static org.kvorum.simulator.Fault.ENGINE_SWITCH;
import static org.kvorum.simulator.Fault.EVICTION;
import static org.kvorum.simulator.Fault.FAILED_SYNC;
import static org.kvorum.simulator.Fault.KILL;
import static org.kvorum.simulator.Fault.KILL_AT_SYNC;
import static org.kvorum.simulator.Fault.LONG_READER;
import static org.kvorum.simulator.Fault.PARTITION;
import static org.kvorum.simulator.Fault.POWER;
import static org.kvorum.simulator.Fault.POWER_AT_SYNC;
import static org.kvorum.simulator.Fault.RESIZE;
import static org.kvorum.simulator.Fault.RESTART;
import static org.kvorum.simulator.Fault.STALLED_LOOP;
import static org.kvorum.simulator.Fault.WRONG_BYTES;
import static org.kvorum.simulator.Fault.WRONG_FILE;
import static org.kvorum.simulator.Interception.wrap;
import static org.kvorum.simulator.Mixture.brief;
import static org.kvorum.simulator.Mixture.faults;
import static org.kvorum.simulator.Mixture.repairs;
import static org.kvorum.simulator.Scenario.ASKS;
import static org.kvorum.simulator.Scenario.BATCH_INTERVAL;
import static org.kvorum.simulator.Scenario.CALM;
import static org.kvorum.simulator.Scenario.CLIENTS;
import static org.kvorum.simulator.Scenario.DISASTER;
import static org.kvorum.simulator.Scenario.DURABLE_ENGINE;
import static org.kvorum.simulator.Scenario.FAULTY;
import static org.kvorum.simulator.Scenario.MEMBERS;
import static org.kvorum.simulator.Scenario.PRE_VOTE;
import static org.kvorum.simulator.Scenario.SCRUB_INTERVAL;
import static org.kvorum.simulator.Scenario.SEGMENT_BYTES;
import static org.kvorum.simulator.Scenario.SNAPSHOT_COUNT;
import static org.kvorum.simulator.Scenario.STRICT_RECONFIG;
import static org.kvorum.simulator.Scenario.THINK;
import static org.kvorum.simulator.Scenario.USERS;
import static org.kvorum.simulator.Scenario.WATCHERS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.Transport;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.watch.WatchAccess;
import org.kvorum.api.watch.WatchCreate;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.api.watch.WatchMessage;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.api.watch.WatchSink;
import org.kvorum.api.watch.WatchStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Envelope;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Message;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;

/** Faults in a store, each of which must be detected. */
// A mixture is a pure function, and a proxy returns futures as objects.
@SuppressWarnings({"ImmutableEnumChecker", "FutureReturnValueIgnored"})
enum Mutant implements Sabotage {
    /** The log is never synced. */
    SKIPPED_FSYNC(faults(POWER, BLACKOUT)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(
                    log(parts, (method, arguments, call) -> method.equals("sync") ? null : call.with(arguments)));
        }
    },

    /** Every third sync does nothing, so its entries are acknowledged before they are durable. */
    UNSYNCED_TAIL_ACKNOWLEDGED(faults(BLACKOUT).and(MEMBERS, 1).and(BATCH_INTERVAL, Duration.ofSeconds(2))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var syncs = new AtomicInteger();
            return parts.with(log(
                    parts,
                    (method, arguments, call) ->
                            method.equals("sync") && syncs.incrementAndGet() % 3 == 0 ? null : call.with(arguments)));
        }
    },

    /** Nobody checks whether a user may read. */
    UNCHECKED_READS(faults().and(USERS, true).and(THINK, Duration.ofMillis(400)).and(FAULTY, Duration.ofSeconds(40))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(AuthStoreFactory.class, parts.auths(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof AuthStore store
                        ? wrap(
                                AuthStore.class,
                                store,
                                (check, given, ask) -> check.equals("checkRead") ? null : ask.with(given))
                        : result;
            }));
        }
    },

    /** Vote and term are not saved, so a member can vote again after a restart. */
    VOTE_TWICE_AFTER_RESTART(faults(KILL, PARTITION).and(PRE_VOTE, false)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(WalFactory.class, parts.wals(), (method, arguments, call) -> {
                var result = call.with(arguments);
                if (result instanceof Wal wal) {
                    return forgetful(wal, 1);
                }
                return result instanceof WalRecovery recovery
                        ? new WalRecovery(
                                forgetful(recovery.wal(), recovery.hardState().term()),
                                recovery.metadata(),
                                recovery.hardState(),
                                recovery.entries(),
                                recovery.snapshots())
                        : result;
            }));
        }

        private static Wal forgetful(Wal log, long recovered) {
            var saved = new AtomicLong(recovered);
            return wrap(Wal.class, log, (method, arguments, call) -> {
                if (!method.equals("append") || !(arguments[1] instanceof HardState state)) {
                    return call.with(arguments);
                }
                boolean onlyVote = ((List<?>) arguments[0]).isEmpty() && state.vote() != 0;
                saved.set(onlyVote ? saved.get() : state.term());
                return call.with(arguments[0], new HardState(saved.get(), 0, state.commit()));
            });
        }
    },

    /** The leader counts entries as replicated as soon as they are sent. */
    COMMIT_WITHOUT_QUORUM(faults(PARTITION)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(answering(
                    parts,
                    message -> message instanceof Message.Append append
                                    && !append.entries().isEmpty()
                            ? new Message.AppendAccepted(
                                    append.from(),
                                    append.to(),
                                    append.term(),
                                    append.previousIndex() + append.entries().size())
                            : null));
        }
    },

    /** A leader answers linearizable reads without confirming that it still leads. */
    STALE_READ_AFTER_PAUSE(
            faults(PARTITION).and(CALM, Duration.ofSeconds(3)).and(CLIENTS, 7).and(FAULTY, Duration.ofSeconds(30))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(answering(parts, Mutant::confirmation));
        }
    },

    /** A follower answers linearizable reads from its own state. */
    SERIALIZABLE_SERVED_AS_LINEARIZABLE(faults(PARTITION, DELAY)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var term = new AtomicLong();
            var commit = new AtomicLong();
            var listening = transports(
                    parts,
                    (handler) -> wrap(PeerHandler.class, handler, (method, arguments, call) -> {
                        if (method.equals("process") && arguments[0] instanceof Message.Append append) {
                            term.set(append.term());
                            commit.set(Math.min(
                                    append.commit(),
                                    append.previousIndex() + append.entries().size()));
                        }
                        return call.with(arguments);
                    }),
                    (transport, handler) -> transport);
            return parts.with(answering(
                    parts.with(listening),
                    message -> message instanceof Message.ReadIndex read
                            ? new Message.ReadIndexResponse(
                                    read.from(), read.to(), term.get(), commit.get(), read.context())
                            : null));
        }
    },

    /** A response also completes the later rounds in flight, as if their reads had joined a round that had begun. */
    READ_JOINS_AN_EARLIER_ROUND(faults(DELAY).and(CLIENTS, 7)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var contexts = new ArrayDeque<Bytes>();
            var recording = answering(parts, message -> {
                if (message instanceof Message.ReadIndex read) {
                    contexts.add(read.context());
                }
                return null;
            });
            return parts.with(transports(
                    parts.with(recording),
                    handler -> wrap(
                            PeerHandler.class,
                            handler,
                            (method, arguments, call) -> method.equals("process")
                                            && arguments[0] instanceof Message.ReadIndexResponse old
                                            && contexts.contains(old.context())
                                    ? call.with(new Message.ReadIndexResponse(
                                            old.to(), old.from(), old.term(), old.index(), contexts.getLast()))
                                    : call.with(arguments)),
                    (transport, handler) -> transport));
        }
    },

    /** Proposals forwarded to the leader are sent twice. */
    FORWARDED_PROPOSAL_TWICE(faults()) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(transports(
                    parts,
                    handler -> handler,
                    (transport, handler) -> wrap(Transport.class, transport, (method, arguments, call) -> {
                        if (method.equals("send") && arguments[0] instanceof List<?> messages) {
                            var more = new ArrayList<Object>(messages);
                            messages.stream()
                                    .filter(Message.Propose.class::isInstance)
                                    .forEach(more::add);
                            return call.with(more);
                        }
                        return call.with(arguments);
                    })));
        }
    },

    /** The receiver takes a bound proposal for an ordinary one: it forwards it, or appends it in a later term. */
    BOUND_PROPOSAL_IN_ANY_TERM(faults(Fault.LEADER_TRANSFER, Fault.PAUSE).and(CLIENTS, 7)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(transports(
                    parts,
                    handler -> wrap(
                            PeerHandler.class,
                            handler,
                            (method, arguments, call) ->
                                    method.equals("process") && arguments[0] instanceof Message.Propose bound
                                            ? call.with(new Message.Propose(bound.to(), bound.from(), bound.entries()))
                                            : call.with(arguments)),
                    (transport, handler) -> transport));
        }
    },

    /** The last forwarded proposal counts as lost as soon as there is a new leader. */
    PROPOSED_AGAIN_TOO_EARLY(faults(Fault.LEADER_TRANSFER)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var last = new ArrayDeque<Message.Propose>();
            return parts.with(transports(
                    parts,
                    handler -> handler,
                    (transport, handler) -> wrap(Transport.class, transport, (method, arguments, call) -> {
                        if (method.equals("send") && arguments[0] instanceof List<?> messages) {
                            messages.forEach(message -> sending(message, last, transport));
                        }
                        return call.with(arguments);
                    })));
        }

        private static void sending(Object message, ArrayDeque<Message.Propose> last, Transport transport) {
            if (message instanceof Message.Propose proposal) {
                last.clear();
                last.add(proposal);
            } else if (message instanceof Message.AppendAccepted now
                    && !last.isEmpty()
                    && last.element().term() < now.term()) {
                transport.send(List.of(new Message.Propose(
                        now.to(), now.from(), now.term(), last.remove().entries())));
            }
        }
    },

    /** A proposal counts as lost although a snapshot may contain it. */
    PROPOSED_AGAIN_AFTER_A_SNAPSHOT(faults(Fault.ONE_WAY_PARTITION, Fault.LEADER_TRANSFER)
            .and(CLIENTS, 7)
            .and(SNAPSHOT_COUNT, 15)
            .and(Scenario.CATCH_UP_ENTRIES, 1)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(Environment.class, parts.environment(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof EventLoop loop
                        ? wrap(
                                EventLoop.class,
                                loop,
                                (inner, given, run) -> inner.equals("execute") && unbinds(String.valueOf(given[0]))
                                        ? null
                                        : run.with(given))
                        : result;
            }));
        }

        private static boolean unbinds(String task) {
            return task.contains("ApplyEffects")
                    && StackWalker.getInstance()
                            .walk(frames -> frames.anyMatch(
                                    frame -> frame.getClassName().endsWith("ApplyEffects")
                                            && frame.getMethodName().equals("install")));
        }
    },

    /** A durable engine returns before its writes are durable. */
    ENGINE_WITHOUT_SYNC(faults(POWER, BLACKOUT).and(SNAPSHOT_COUNT, 15)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(withoutSync(parts.engine()));
        }
    },

    /** Snapshot files are not durable when the log says that it begins there. */
    SNAPSHOT_NOT_DURABLE(faults(POWER, BLACKOUT).and(SNAPSHOT_COUNT, 15).and(DURABLE_ENGINE, false)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return disk(parts, (method, arguments, call) -> {
                if (method.equals("syncDirectory")
                        && arguments[0] instanceof Path path
                        && (path.endsWith("snap") || path.endsWith("kvorum"))) {
                    return null;
                }
                var result = call.with(arguments);
                return result instanceof DiskFile file
                                && arguments[0] instanceof Path path
                                && List.of(".snap", ".snapshot").stream().anyMatch(path.toString()::contains)
                        ? wrap(
                                DiskFile.class,
                                file,
                                (inner, given, write) -> inner.equals("sync") ? null : write.with(given))
                        : result;
            });
        }
    },

    /** Writes that are committed during an engine switch do not reach the new engine after the copy is complete. */
    COMMIT_FORGOTTEN_BY_AN_ENGINE_SWITCH(faults(ENGINE_SWITCH).and(BATCH_INTERVAL, Duration.ofMillis(5))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(BackendFactory.class, parts.backends(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof Backend backend ? wrap(Backend.class, backend, this::migrate) : result;
            }));
        }

        private @Nullable Object migrate(String method, @Nullable Object[] arguments, Interception.Call call)
                throws Throwable {
            if (!method.equals("migrateTo")) {
                return call.with(arguments);
            }
            var whole = new AtomicBoolean();
            var over = new AtomicBoolean();
            var store = (Store) Objects.requireNonNull(arguments[0]);
            var target = wrap(Store.class, store, (inner, given, write) -> {
                if (given.length == 1 && given[0] instanceof WriteBatch batch && isWhole(batch)) {
                    return whole.getAndSet(true) && !over.get() ? null : write.with(given);
                }
                return write.with(given);
            });
            var migration = (Backend.Migration) Objects.requireNonNull(call.with(target, arguments[1]));
            return wrap(
                    Backend.Migration.class,
                    migration,
                    (inner, given, go) -> inner.equals("cutOver")
                            ? go.with((Backend.Migration.Point) () -> {
                                over.set(true);
                                ((Backend.Migration.Point) Objects.requireNonNull(given[0])).reached();
                            })
                            : go.with(given));
        }

        private static boolean isWhole(WriteBatch batch) {
            return batch.writes().stream().anyMatch(write -> write.key().equals(Bytes.utf8("consistent_index")));
        }
    },

    /** The snapshot for a non-durable engine is missing when the member switches to it. */
    SWITCHED_WITHOUT_A_SNAPSHOT(faults(ENGINE_SWITCH, KILL).and(SNAPSHOT_COUNT, 40)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return disk(
                    parts,
                    (method, arguments, call) -> method.equals("rename")
                                    && arguments[1] instanceof Path path
                                    && path.toString().endsWith(".snapshot")
                            ? null
                            : call.with(arguments));
        }
    },

    /** The store loses its applied index, so some entries are applied again after a restart. */
    APPLY_TWICE_AFTER_RESTART(faults(KILL)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(BackendFactory.class, parts.backends(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof Backend backend
                        ? wrap(
                                Backend.class,
                                backend,
                                (inner, given, write) -> inner.equals("consistentIndex")
                                        ? Math.max(0, backend.consistentIndex() - 2)
                                        : write.with(given))
                        : result;
            }));
        }
    },

    /** The hint of the index is taken for one of a later revision, so a start misses records. */
    HINT_OF_AN_OLDER_REVISION(faults(KILL).and(Scenario.HINT_INTERVAL_BYTES, 1)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return backends(parts, backend -> (method, arguments, call) -> {
                var stamp = backend.foundStamp();
                return !method.equals("foundStamp") || stamp.isEmpty()
                        ? call.with(arguments)
                        : stamp.slice(0, 8)
                                .concat(Bytes.bigEndian(stamp.longAt(8) + 2))
                                .concat(stamp.slice(16, 24));
            });
        }
    },

    /** One member sometimes skips a put. */
    PUT_NOT_APPLIED_BY_ONE_MEMBER(faults()) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            if (!machine.equals("m2")) {
                return parts;
            }
            var puts = new AtomicInteger();
            return parts.with(stores(parts, (method, arguments, call) -> {
                if (method.equals("put") && puts.incrementAndGet() % 30 == 0) {
                    arguments = arguments.clone();
                    var put = (org.kvorum.command.PutRequest) arguments[0];
                    arguments[0] = new org.kvorum.command.PutRequest(
                            put.key(), Bytes.utf8("wrong"), put.lease(), put.prevKv(), false, false);
                }
                return call.with(arguments);
            }));
        }
    },

    /** Leases expire too early. */
    LEASE_REVOKED_EARLY(faults().and(ASKS, Mixture.LEASES)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(LessorFactory.class, parts.lessors(), (method, arguments, call) -> {
                if (method.equals("open")) {
                    arguments = arguments.clone();
                    var ticker = (Ticker) arguments[2];
                    arguments[2] = (Ticker) () -> ticker.nanos() * 2;
                }
                return call.with(arguments);
            }));
        }
    },

    /** Sometimes a key is not attached to its lease, and remains when the lease ends. */
    LOST_LEASE_ATTACHMENT(faults().and(ASKS, Mixture.LEASES).and(FAULTY, Duration.ofSeconds(6))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var attached = new AtomicInteger();
            return parts.with(wrap(LessorFactory.class, parts.lessors(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof Lessor lessor
                        ? wrap(
                                Lessor.class,
                                lessor,
                                (inner, given, write) -> inner.equals("attach")
                                                && !given[1].equals(0L)
                                                && attached.incrementAndGet() % 4 == 0
                                        ? null
                                        : write.with(given))
                        : result;
            }));
        }
    },

    /** The leader revokes leases that have not expired, like an old leader that missed their renewal. */
    REVOKE_OF_A_RENEWED_LEASE(faults().and(ASKS, Mixture.LEASES)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(LessorFactory.class, parts.lessors(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof Lessor lessor
                        ? wrap(
                                Lessor.class,
                                lessor,
                                (inner, given, write) -> inner.equals("renew")
                                        ? new Lessor.Renewal(Lessor.Renewal.State.RENEWED, 5, false)
                                        : write.with(given))
                        : result;
            }));
        }
    },

    /** A watch that is behind a compaction continues after it, as if no events were missing. */
    WATCH_LOSES_EVENTS_AT_COMPACTION(faults(STALLED_LOOP, KILL).and(WATCHERS, 3).and(FAULTY, Duration.ofSeconds(5))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(hubs(
                    parts,
                    store -> wrap(KvStore.class, store, (method, arguments, call) -> {
                        try {
                            return method.equals("compactRevision") ? -1L : call.with(arguments);
                        } catch (CompactedException e) {
                            return call.with(e.compactRevision(), arguments[1], arguments[2]);
                        }
                    }),
                    sink -> sink,
                    stream -> stream));
        }
    },

    /** A watch that was allowed once is never checked again, so it continues after its user has lost the permission. */
    WATCH_KEEPS_A_LOST_PERMISSION(faults().and(USERS, true)
            .and(WATCHERS, 3)
            .and(THINK, Duration.ofMillis(400))
            .and(FAULTY, Duration.ofSeconds(40))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(WatchHubFactory.class, parts.watches(), (method, arguments, call) -> {
                arguments = arguments.clone();
                for (int i = 0; i < arguments.length; i++) {
                    if (arguments[i] instanceof WatchOptions options) {
                        arguments[i] = new WatchOptions(
                                options.progressNotifyInterval(),
                                options.messageBytesMax(),
                                forgetful(options.access()));
                    }
                }
                return call.with(arguments);
            }));
        }

        private static WatchAccess forgetful(WatchAccess access) {
            var allowed = new HashSet<String>();
            return (caller, keys) -> {
                var watch = caller.username() + " " + keys;
                var refusal = allowed.contains(watch) ? "" : access.refusal(caller, keys);
                if (refusal.isEmpty()) {
                    allowed.add(watch);
                }
                return refusal;
            };
        }
    },

    /**
     * The login of a watch is checked only on the hub's loop, where any change of a role since its arrival makes it
     * look outdated.
     */
    WATCH_REFUSED_FOR_ANOTHER_ROLE(Mixture.waitingUsers()) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(WatchHubFactory.class, parts.watches(), (method, arguments, call) -> {
                var result = call.with(arguments);
                if (!(result instanceof WatchHub hub) || !(arguments[3] instanceof EventLoop loop)) {
                    return result;
                }
                return wrap(WatchHub.class, hub, (inner, given, open) -> {
                    var opened = open.with(given);
                    return opened instanceof WatchStream stream ? late(stream, loop) : opened;
                });
            }));
        }

        private static WatchStream late(WatchStream stream, EventLoop loop) {
            return wrap(WatchStream.class, stream, (method, arguments, call) -> {
                if (method.equals("create") && arguments[0] instanceof WatchCreate create) {
                    loop.execute(() -> stream.create(create));
                    return null;
                }
                return call.with(arguments);
            });
        }
    },

    /** A watch that should start after the last revision starts at the last one. */
    WATCH_FORGETS_A_FUTURE_REVISION(faults(PARTITION, KILL).and(WATCHERS, 3)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var store = new KvStore[1];
            return parts.with(hubs(
                    parts,
                    given -> {
                        store[0] = given;
                        return given;
                    },
                    sink -> sink,
                    stream -> wrap(
                            WatchStream.class,
                            stream,
                            (method, arguments, call) -> method.equals("create")
                                            && arguments[0] instanceof WatchCreate create
                                            && store[0].revision() < create.startRevision()
                                    ? call.with(from(create, store[0].revision()))
                                    : call.with(arguments))));
        }
    },

    /** A message ends in the middle of a revision. */
    TXN_NOT_ATOMIC_IN_WATCH(brief()) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(hubs(
                    parts,
                    store -> store,
                    sink -> wrap(WatchSink.class, sink, (method, arguments, call) -> {
                        if (arguments.length == 1
                                && arguments[0] instanceof WatchMessage message
                                && message.events().size() > 1) {
                            int half = message.events().size() / 2;
                            var first = part(message, message.events().subList(0, half));
                            call.with(first);
                            return call.with(part(
                                    message,
                                    message.events()
                                            .subList(half, message.events().size())));
                        }
                        return call.with(arguments);
                    }),
                    stream -> stream));
        }
    },

    /** A progress message is sent before the events that it confirms. */
    PROGRESS_BEFORE_ITS_EVENTS(brief()) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(hubs(
                    parts,
                    store -> store,
                    sink -> wrap(WatchSink.class, sink, (method, arguments, call) -> {
                        if (arguments.length == 1
                                && arguments[0] instanceof WatchMessage message
                                && !message.events().isEmpty()) {
                            call.with(part(message, List.of()));
                        }
                        return call.with(arguments);
                    }),
                    stream -> stream));
        }
    },

    /** An event contains the wrong previous pair, an older one. */
    WRONG_PREVIOUS_PAIR(brief().and(WATCHERS, 3)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            Map<Bytes, Bytes> last = new HashMap<>();
            return parts.with(hubs(
                    parts,
                    store -> store,
                    sink -> wrap(WatchSink.class, sink, (method, arguments, call) -> {
                        if (arguments.length == 1 && arguments[0] instanceof WatchMessage message) {
                            var events = new ArrayList<WatchMessage.Event>();
                            for (var event : message.events()) {
                                var prev = event.prevKv();
                                var old = prev == null
                                        ? null
                                        : last.put(event.event().key(), prev);
                                events.add(new WatchMessage.Event(event.event(), old == null ? prev : old));
                            }
                            return call.with(part(message, events));
                        }
                        return call.with(arguments);
                    }),
                    stream -> stream));
        }
    },

    /** The engine writes its meta page without syncing the pages first. */
    NO_SYNC_BEFORE_THE_META_PAGE(faults(POWER_AT_SYNC).and(BATCH_INTERVAL, Duration.ofMillis(5))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return database(parts, file -> {
                var pagesLast = new AtomicBoolean();
                return wrap(DiskFile.class, file, (method, arguments, call) -> {
                    if (method.equals("write") && arguments[1] instanceof Long position) {
                        pagesLast.set(2 * Database.PAGE_BYTES <= position);
                    }
                    return method.equals("sync") && pagesLast.get() ? null : call.with(arguments);
                });
            });
        }
    },

    /** A start takes what it reads from the page cache as durable. */
    START_TRUSTS_THE_PAGE_CACHE(faults(KILL_AT_SYNC).and(BATCH_INTERVAL, Duration.ofMillis(5))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return disk(parts, (method, arguments, call) -> {
                var result = call.with(arguments);
                if (!(result instanceof DiskFile file)) {
                    return result;
                }
                if (method.equals("openForReading")) {
                    return wrap(
                            DiskFile.class,
                            file,
                            (inner, given, real) -> inner.equals("sync") ? null : real.with(given));
                }
                // The engine syncs its file once more when it opens it.
                var opening = new AtomicBoolean(arguments[0].equals(Database.FILE));
                return wrap(
                        DiskFile.class,
                        file,
                        (inner, given, real) ->
                                inner.equals("sync") && opening.getAndSet(false) ? null : real.with(given));
            });
        }
    },

    /** A start syncs the end of the WAL and the meta page, but does not write them again. */
    START_TRUSTS_A_FAILED_SYNC(faults(FAILED_SYNC, EVICTION).and(MEMBERS, 1)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return disk(parts, (method, arguments, call) -> {
                var result = call.with(arguments);
                if (!(result instanceof DiskFile file)) {
                    return result;
                }
                var opening = new AtomicBoolean(arguments[0].equals(Database.FILE)
                        || arguments[0].toString().endsWith(".wal"));
                return wrap(DiskFile.class, file, (inner, given, real) -> {
                    if (inner.equals("sync") || inner.equals("truncate")) {
                        opening.set(false);
                    }
                    return inner.equals("write") && opening.get() ? null : real.with(given);
                });
            });
        }
    },

    /** The engine does not know of its readers, and reuses their pages. */
    PAGES_REUSED_UNDER_READERS(faults(LONG_READER).and(MEMBERS, 1).and(BATCH_INTERVAL, Duration.ofMillis(5))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(engine(
                    parts.engine(),
                    store -> wrap(Store.class, store, (method, arguments, call) -> {
                        var result = call.with(arguments);
                        if (!(result instanceof StoreView view)) {
                            return result;
                        }
                        view.close();
                        return wrap(
                                StoreView.class,
                                view,
                                (inner, given, read) -> inner.equals("close") ? null : read.with(given));
                    })));
        }
    },

    /** The read request of any follower confirms the leader, although the two are no majority of five. */
    ANY_FOLLOWER_CONFIRMS_THE_LEADER(faults(PARTITION)
            .and(MEMBERS, 5)
            .and(CALM, Duration.ofSeconds(4))
            .and(CLIENTS, 7)
            .and(FAULTY, Duration.ofSeconds(30))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var asked = new AtomicBoolean();
            var listening = transports(
                    parts,
                    handler -> wrap(PeerHandler.class, handler, (method, arguments, call) -> {
                        if (method.equals("process")) {
                            asked.set(arguments[0] instanceof Message.ReadIndex);
                        }
                        return call.with(arguments);
                    }),
                    (transport, handler) -> transport);
            return parts.with(answering(parts.with(listening), message -> asked.get() ? confirmation(message) : null));
        }
    },

    /**
     * A leader reads without asking as long as it has applied no second voter, although that one may acknowledge writes
     * already.
     */
    LOCAL_READ_BEFORE_A_PROMOTION_IS_APPLIED(faults(RESIZE, RESIZE, STALLED_LOOP)
            .and(MEMBERS, 1)
            .and(STRICT_RECONFIG, false)
            .and(CLIENTS, 7)) {
        @Override
        public KvorumMember on(KvorumMember member) {
            // The term in which the member has applied all that was committed before.
            var caughtUp = new AtomicLong();
            var keys = wrap(MemberKeys.class, member.keys(), (method, arguments, call) -> {
                if (!method.equals("range") || !member.isLeader() || Reshaping.voters(member) != 1) {
                    return call.with(arguments);
                }
                long term = member.term();
                if (caughtUp.get() == term && arguments[0] instanceof RangeRequest request) {
                    return CompletableFuture.completedFuture(
                            Machine.storeOf(member).range(request));
                }
                var unused = member.linearizableRead().thenRun(() -> caughtUp.set(term));
                return call.with(arguments);
            });
            return wrap(
                    KvorumMember.class,
                    member,
                    (method, arguments, call) -> method.equals("keys") ? keys : call.with(arguments));
        }
    },

    /** A missing database is rebuilt from a log that begins after a restore, and so lacks the restored keys. */
    DATABASE_REBUILT_FROM_PART_OF_THE_HISTORY(faults(WRONG_FILE)
            .and(MEMBERS, 1)
            .and(DISASTER, Scenario.Disaster.RESTORE)
            .and(SNAPSHOT_COUNT, 10_000)
            .and(CALM, Duration.ofMillis(300))
            .and(FAULTY, Duration.ofSeconds(40))
            .and(THINK, Duration.ofMillis(400))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(WalFactory.class, parts.wals(), (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof WalRecovery log
                        ? new WalRecovery(log.wal(), log.metadata(), log.hardState(), log.entries(), List.of())
                        : result;
            }));
        }
    },

    /**
     * The database is trusted without a checksum, so a flipped bit in a child pointer or in a record changes the keys.
     */
    DATABASE_WITHOUT_CHECKSUM(faults(WRONG_BYTES)
            // A scrub would only notice that the mutant changes the meta page.
            .and(SCRUB_INTERVAL, Duration.ZERO)
            .and(MEMBERS, 2)
            .and(CALM, Duration.ofMillis(300))
            .and(ASKS, Mixture.PUTS)
            .and(FAULTY, Duration.ofSeconds(45))
            .and(THINK, Duration.ofMillis(400))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            int checksumAt = 80;
            return database(
                    parts,
                    file -> wrap(DiskFile.class, file, (method, arguments, call) -> {
                        if (method.equals("write")
                                && arguments[0] instanceof ByteBuffer page
                                && arguments[1] instanceof Long position
                                && position < 2 * Database.PAGE_BYTES) {
                            page.put(page.position() + checksumAt, new byte[Database.META_BYTES - checksumAt]);
                        }
                        return call.with(arguments);
                    }));
        }
    },

    /** A member whose disk is empty starts under its old id, as if it were new. */
    EMPTIED_MEMBER_VOTES(repairs(Fault.EMPTY_DISK)) {
        @Override
        public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
            return recoveries(
                    repairs,
                    (idle, repair) -> idle.corruption().isPresent()
                            ? repair.recover(idle)
                            : idle.initialMembers()
                                    .thenApply(any -> new RecoveryOutcome.Bootstrap(1, any.clusterId()))
                                    .toCompletableFuture());
        }
    },

    /** The backup leaves out a put. */
    BACKUP_WITHOUT_A_PUT(Mixture.backups().and(Scenario.ASKS, Mixture.PUTS)) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return entries(backups, entry -> entry.index() % 50 == 0 ? withData(entry, Bytes.EMPTY) : entry);
        }
    },

    /** An entry counts from when the backup sees it, and not from its proposal. */
    BACKUP_TIMED_BY_ITS_WRITER(
            Mixture.backups(Fault.KILL).and(Scenario.MEMBERS, 1).and(Scenario.CALM, Duration.ofMillis(300))) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return entries(
                    backups,
                    entry -> entry.data().isEmpty()
                            ? entry
                            : withData(entry, Envelope.decode(entry.data()).encode()));
        }
    },

    /** A cluster writes to a target that belongs to another one. One member, so that it need not see its peers. */
    BACKUP_INTO_A_FOREIGN_TARGET(Mixture.backups().and(Scenario.MEMBERS, 1).and(Scenario.BACKUP_MISTAKES, true)) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return BackupMutations.blindToOtherClusters(backups);
        }
    },

    /** A restore drill writes although production is still writing. */
    DRILL_BESIDE_A_RUNNING_CLUSTER(Mixture.backups().and(Scenario.MEMBERS, 1).and(Scenario.BACKUP_MISTAKES, true)) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return BackupMutations.blindToOtherWriters(backups);
        }
    },

    /** A short step of the clock gets into the times of the backup. */
    BACKUP_BELIEVES_A_CLOCK_STEP(Mixture.backups().and(Scenario.BACKUP_MISTAKES, true)) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return BackupMutations.believesEveryClockStep(backups);
        }
    },

    /** The retention deletes the log of points in time that it should keep. */
    RETENTION_TOO_EAGER(Mixture.backups()) {
        @Override
        public BackupFactory on(BackupFactory backups) {
            return BackupMutations.opening(backups, (method, arguments, call) -> {
                var settings = (MemberSettings) Objects.requireNonNull(arguments[0]);
                arguments[0] = settings.with(Setting.BACKUP_RETENTION_LOG, Duration.ofMillis(100));
                return call.with(arguments);
            });
        }
    },

    /** An initial member that does not answer counts as one without data. */
    BOOTSTRAPPED_BESIDE_A_SILENT_MEMBER(repairs(Fault.MISPLACED_DISKS)) {
        @Override
        public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
            var empty = Inspection.forPeers(
                    Optional.empty(), Optional.of(RepairReport.withoutData(RepairReport.State.BOOTSTRAP, "", true, 0)));
            return answers(
                    repairs,
                    (method, response) ->
                            method.equals("inspect") ? response.exceptionally(silence -> empty) : response);
        }
    },

    /** A recovering member does not read its data directory again. */
    LATE_VOLUME_IGNORED(repairs(Fault.MISPLACED_DISKS)) {
        @Override
        public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
            return recoveries(
                    repairs,
                    (idle, repair) -> repair.recover(wrap(
                            RecoveringMember.class,
                            idle,
                            (method, arguments, call) ->
                                    method.equals("hasChanged") ? (Object) false : call.with(arguments))));
        }
    },

    /** The address is taken as verification of the identity: the token is not compared. */
    IDENTITY_BY_ADDRESS(repairs(Fault.REUSED_ADDRESS)) {
        @Override
        public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
            return opening(
                    repairs,
                    (settings, parts, tools, metrics) -> repairs.open(
                            settings.with(Setting.INITIAL_CLUSTER_TOKEN, "etcd-cluster"), parts, tools, metrics));
        }
    },

    /** A member with a corrupt store stops voting. */
    NO_VOTE_WITHOUT_A_STORE(repairs(Fault.WRONG_PAGE).and(Scenario.SCRUB_INTERVAL, Duration.ofSeconds(1))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(MembershipFactory.class, parts.memberships(), (method, arguments, call) -> {
                if (method.equals("inMemory")) {
                    throw new IllegalArgumentException("the members are unknown");
                }
                return call.with(arguments);
            }));
        }
    },

    /** One healthy member is enough for a repair: all others count as learners. */
    REPAIR_WITHOUT_A_MAJORITY(repairs(Fault.MISPLACED_DISKS).and(Scenario.PRE_VOTE, true)) {
        @Override
        public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
            return opening(
                    repairs,
                    (settings, parts, tools, metrics) -> answers(repairs, (method, response) -> switch (method) {
                                case "downgradeEnabled" -> CompletableFuture.completedFuture(false);
                                case "members" ->
                                    response.thenApply(list ->
                                            withOneVoter((PeerClient.MemberList) list, settings.get(Setting.NAME)));
                                default -> response;
                            })
                            .open(settings.with(Setting.MAX_LEARNERS, 3L), parts, tools, metrics));
        }

        private PeerClient.MemberList withOneVoter(PeerClient.MemberList list, String own) {
            var voter = own.equals("m1") ? "m2" : "m1";
            return new PeerClient.MemberList(
                    list.clusterId(),
                    list.members().stream()
                            .map(each -> new MemberInfo(
                                    each.id(),
                                    each.name(),
                                    each.peerUrls(),
                                    each.clientUrls(),
                                    !each.name().equals(voter)))
                            .toList());
        }
    },

    /** Nobody notices a flipped bit in the values that go into a snapshot for a repair. */
    SNAPSHOT_FROM_A_CORRUPT_SOURCE(repairs(Fault.EMPTY_DISK)
            .and(Scenario.SNAPSHOT_COUNT, 15)
            .and(Scenario.CATCH_UP_ENTRIES, 1)
            .and(ASKS, Mixture.PUTS)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return parts.with(wrap(
                    SnapshotFormat.class,
                    parts.databases(),
                    (method, arguments, call) -> arguments[0] instanceof StoreView view
                            ? call.with(flipped(view), arguments[1])
                            : call.with(arguments)));
        }

        private StoreView flipped(StoreView view) {
            return wrap(StoreView.class, view, (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof StoreCursor cursor && Bucket.KEY.equals(arguments[0])
                        ? wrap(StoreCursor.class, cursor, (inner, given, read) -> {
                            if (!inner.equals("value")) {
                                return read.with(given);
                            }
                            var value = cursor.value().toByteArray();
                            value[value.length - 1] ^= 1;
                            return Bytes.wrap(value);
                        })
                        : result;
            });
        }
    },

    /** After a restart, a wrong list of free pages makes the engine write over a page that is in use. */
    LIVE_PAGE_TAKEN_FOR_FREE(faults(RESTART).and(MEMBERS, 1).and(ASKS, Mixture.PUTS)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var content = ((MemoryDisk) parts.environment().disk()).contentOf(Database.FILE);
            var leaves = new ArrayDeque<Database.Page>();
            if (content != null) {
                new Database(content)
                        .pages().stream()
                                .filter(page -> page.depth() == 2)
                                .limit(1)
                                .forEach(leaves::add);
            }
            return database(
                    parts,
                    file -> wrap(DiskFile.class, file, (method, arguments, call) -> {
                        if (method.equals("write")
                                && !leaves.isEmpty()
                                && arguments[0] instanceof ByteBuffer pages
                                && Database.PAGE_BYTES <= pages.remaining()) {
                            var leaf = leaves.remove();
                            var page = ByteBuffer.allocate(Database.PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
                            page.put(pages.slice(pages.position(), Database.PAGE_BYTES))
                                    .putLong(0, leaf.id());
                            file.write(page.flip(), leaf.start());
                        }
                        return call.with(arguments);
                    }));
        }
    },

    /** Corruption in the middle of the log is taken for a torn end and cut off, before the start is refused. */
    REFUSED_START_CUTS_THE_LOG(faults(WRONG_BYTES).and(MEMBERS, 1).and(SEGMENT_BYTES, 128 << 10)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            var disk = (MemoryDisk) parts.environment().disk();
            return parts.with(wrap(WalFactory.class, parts.wals(), (method, arguments, call) -> {
                try {
                    return call.with(arguments);
                } catch (WalException e) {
                    var last = disk.files().stream()
                            .filter(path -> path.toString().endsWith(".wal"))
                            .reduce((a, b) -> b);
                    try (var file = disk.openForWriting(last.orElseThrow())) {
                        file.truncate(file.size() / 2);
                    }
                    throw e;
                }
            }));
        }
    },

    /** The status and the quota count the pages in use, and not the file. */
    SIZE_IS_NOT_THE_FILE(faults(LONG_READER).and(MEMBERS, 1)) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return backends(
                    parts,
                    backend -> (method, arguments, call) ->
                            method.equals("sizeBytes") ? backend.sizeInUseBytes() : call.with(arguments));
        }
    },

    /** A defragmentation reports success, although it has freed nothing. */
    DEFRAGMENTATION_IN_VAIN(faults(LONG_READER)
            .and(MEMBERS, 1)
            .and(FAULTY, Duration.ofSeconds(5))
            .and(BATCH_INTERVAL, Duration.ofMillis(100))) {
        @Override
        public MemberParts on(MemberParts parts, String machine) {
            return backends(
                    parts,
                    backend -> (method, arguments, call) -> method.equals("defragment")
                            ? CompletableFuture.completedFuture(null)
                            : call.with(arguments));
        }
    };

    private final Mixture mixture;

    Mutant(Mixture mixture) {
        this.mixture = mixture;
    }

    /** Returns a scenario with the faults that show this one. */
    Scenario scenario(long seed) {
        return mixture.of(seed);
    }

    // ------------------------------------------------------------ how the parts are wrapped

    /** Changes the commands that a backup is told. */
    private static BackupFactory entries(BackupFactory backups, UnaryOperator<Entry> change) {
        return BackupMutations.opening(
                backups,
                (open, settings, opening) -> wrap(
                        MemberExtension.class,
                        (MemberExtension) Objects.requireNonNull(opening.with(settings)),
                        (method, arguments, call) -> method.equals("applied")
                                        && arguments[0] instanceof Entry entry
                                        && entry.type() == EntryType.NORMAL
                                ? call.with(change.apply(entry), arguments[1])
                                : call.with(arguments)));
    }

    private static Entry withData(Entry entry, Bytes data) {
        return new Entry(entry.term(), entry.index(), entry.type(), data);
    }

    /** Returns the response to a heartbeat that confirms the leader for a read; {@code null} for other messages. */
    private static @Nullable Message confirmation(Message message) {
        return message instanceof Message.Heartbeat heartbeat
                        && !heartbeat.context().isEmpty()
                ? new Message.HeartbeatResponse(heartbeat.from(), heartbeat.to(), heartbeat.term(), heartbeat.context())
                : null;
    }

    /** Changes the file of the database whenever it is opened. */
    private static MemberParts database(MemberParts parts, Change<DiskFile> files) {
        return disk(parts, (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof DiskFile file && Database.FILE.equals(arguments[0]) ? files.of(file) : result;
        });
    }

    private static MemberParts backends(MemberParts parts, Function<Backend, Interception.Instead> instead) {
        return parts.with(wrap(BackendFactory.class, parts.backends(), (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof Backend backend ? wrap(Backend.class, backend, instead.apply(backend)) : result;
        }));
    }

    private static MemberParts disk(MemberParts parts, Interception.Instead instead) {
        var disk = wrap(Disk.class, parts.environment().disk(), instead);
        return parts.with(wrap(
                Environment.class,
                parts.environment(),
                (method, arguments, call) -> method.equals("disk") ? disk : call.with(arguments)));
    }

    private static StorageEngine engine(StorageEngine engine, Change<Store> stores) {
        return wrap(StorageEngine.class, engine, (method, arguments, call) -> {
            var result = call.with(arguments);
            if (result instanceof StorageEngine other) {
                return engine(other, stores);
            }
            return result instanceof Store store ? stores.of(store) : result;
        });
    }

    private static StorageEngine withoutSync(StorageEngine engine) {
        return wrap(StorageEngine.class, engine, (method, arguments, call) -> {
            var result = arguments.length == 2 && arguments[0] instanceof StoreOptions options
                    ? call.with(new StoreOptions(options.directory(), options.cacheBytesMax(), false), Hints.NONE)
                    : call.with(arguments);
            return result instanceof StorageEngine other ? withoutSync(other) : result;
        });
    }

    private static WalFactory log(MemberParts parts, Interception.Instead instead) {
        return wrap(WalFactory.class, parts.wals(), (method, arguments, call) -> {
            var result = call.with(arguments);
            if (result instanceof Wal wal) {
                return wrap(Wal.class, wal, instead);
            }
            return result instanceof WalRecovery recovery
                    ? new WalRecovery(
                            wrap(Wal.class, recovery.wal(), instead),
                            recovery.metadata(),
                            recovery.hardState(),
                            recovery.entries(),
                            recovery.snapshots())
                    : result;
        });
    }

    static KvStoreFactory stores(MemberParts parts, Interception.Instead instead) {
        return wrap(KvStoreFactory.class, parts.stores(), (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof KvStore store ? wrap(KvStore.class, store, instead) : result;
        });
    }

    static MemberExtensionFactory recoveries(
            MemberExtensionFactory repairs,
            BiFunction<RecoveringMember, MemberExtension, CompletableFuture<?>> instead) {
        return opening(repairs, (settings, parts, tools, metrics) -> {
            var repair = repairs.open(settings, parts, tools, metrics);
            return wrap(
                    MemberExtension.class,
                    repair,
                    (method, arguments, call) -> arguments.length == 1 && arguments[0] instanceof RecoveringMember idle
                            ? instead.apply(idle, repair)
                            : call.with(arguments));
        });
    }

    private interface Opener {
        MemberExtension open(MemberSettings settings, PartSource parts, OfflineTools tools, Metrics metrics);
    }

    /** Replaces only the method {@code open} of a factory. */
    private static MemberExtensionFactory opening(MemberExtensionFactory factory, Opener opener) {
        return wrap(
                MemberExtensionFactory.class,
                factory,
                (method, arguments, call) -> method.equals("open")
                        ? opener.open(
                                (MemberSettings) Objects.requireNonNull(arguments[0]),
                                (PartSource) Objects.requireNonNull(arguments[1]),
                                (OfflineTools) Objects.requireNonNull(arguments[2]),
                                (Metrics) Objects.requireNonNull(arguments[3]))
                        : call.with(arguments));
    }

    /** Changes the responses that a recovering member gets from the others. */
    static MemberExtensionFactory answers(
            MemberExtensionFactory repairs, BiFunction<String, CompletionStage<Object>, CompletionStage<?>> change) {
        return recoveries(repairs, (idle, repair) -> {
            var peers = wrap(
                    PeerClient.class,
                    idle.peers(),
                    (method, arguments, call) -> call.with(arguments) instanceof CompletionStage<?> response
                            ? change.apply(method, response.thenApply(Object.class::cast))
                            : null);
            return repair.recover(wrap(
                    RecoveringMember.class,
                    idle,
                    (method, arguments, call) -> method.equals("peers") ? peers : call.with(arguments)));
        });
    }

    interface Change<T> {
        T of(T original);
    }

    private static WatchHubFactory hubs(
            MemberParts parts, Change<KvStore> stores, Change<WatchSink> sinks, Change<WatchStream> streams) {
        return wrap(WatchHubFactory.class, parts.watches(), (method, arguments, call) -> {
            arguments = arguments.clone();
            if (arguments[0] instanceof KvStore store) {
                arguments[0] = stores.of(store);
            }
            var result = call.with(arguments);
            return result instanceof WatchHub hub
                    ? wrap(WatchHub.class, hub, (inner, given, open) -> {
                        if (inner.equals("open") && given[0] instanceof WatchSink sink) {
                            var stream = (WatchStream) open.with(sinks.of(sink));
                            return stream == null ? null : streams.of(stream);
                        }
                        return open.with(given);
                    })
                    : result;
        });
    }

    interface Wiring {
        Transport wire(Transport transport, PeerHandler handler);
    }

    static TransportFactory transports(MemberParts parts, Change<PeerHandler> handlers, Wiring wiring) {
        return transports(parts.transports(), handlers, wiring);
    }

    private static TransportFactory transports(TransportFactory factory, Change<PeerHandler> handlers, Wiring wiring) {
        return wrap(TransportFactory.class, factory, (method, arguments, call) -> {
            var result = call.with(arguments);
            if (result instanceof PeerListener listener) {
                return listener(listener, handlers, wiring);
            }
            // The method may return a factory with other settings.
            return result instanceof TransportFactory other ? transports(other, handlers, wiring) : result;
        });
    }

    private static PeerListener listener(PeerListener listener, Change<PeerHandler> handlers, Wiring wiring) {
        return wrap(PeerListener.class, listener, (method, arguments, call) -> {
            if (!method.equals("open")) {
                return call.with(arguments);
            }
            var handler = handlers.of((PeerHandler) arguments[1]);
            var transport = (Transport) call.with(arguments[0], handler, arguments[2]);
            return transport == null ? null : wiring.wire(transport, handler);
        });
    }

    private interface Answer {
        @org.jspecify.annotations.Nullable
        Message to(Message message);
    }

    /** Answers messages at once in place of their receivers. */
    private static TransportFactory answering(MemberParts parts, Answer answers) {
        return transports(
                parts,
                handler -> handler,
                (transport, handler) -> wrap(Transport.class, transport, (method, arguments, call) -> {
                    var result = call.with(arguments);
                    if (method.equals("send") && arguments[0] instanceof List<?> messages) {
                        for (var message : messages) {
                            var response = message instanceof Message sent ? answers.to(sent) : null;
                            if (response != null) {
                                handler.process(response);
                            }
                        }
                    }
                    return result;
                }));
    }

    private static WatchCreate from(WatchCreate create, long revision) {
        return new WatchCreate(
                create.range(),
                revision,
                create.progressNotify(),
                create.noPut(),
                create.noDelete(),
                create.prevKv(),
                create.watchId(),
                create.fragment(),
                create.caller());
    }

    private static WatchMessage part(WatchMessage message, List<WatchMessage.Event> events) {
        return new WatchMessage(
                message.revision(),
                message.watchId(),
                message.created(),
                message.canceled(),
                message.compactRevision(),
                message.cancelReason(),
                message.fragment(),
                events,
                message.encodedEvents());
    }
}
