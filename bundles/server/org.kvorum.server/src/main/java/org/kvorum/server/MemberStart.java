// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.MemberDiscoveryRequest;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberFactory;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.StartedMember;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.cluster.RemovedException;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.offline.UnfinishedRestore;
import org.kvorum.server.recovery.RecoveryHost;
import org.kvorum.server.runtime.CorruptionClassifier;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.EmptyMember;
import org.kvorum.server.start.FindingFile;
import org.kvorum.server.start.ForcedFile;
import org.kvorum.server.start.InitialMembers;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.NoDataException;
import org.kvorum.server.state.EngineStores;
import org.kvorum.server.state.StorageVersion;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member, with OSGi and without. As in etcd, there are three cases:
 *
 * <ol>
 *   <li>A WAL exists. The member runs on it, and ignores the {@code --initial-…} flags.
 *   <li>The cluster is new. The member bootstraps it, unless an initial member shows that its ID has run before.
 *   <li>The cluster exists. The member gets its ID and the member list from another member.
 * </ol>
 *
 * <p>With {@code --auto-repair}, an extension recovers an empty or corrupt member first. "Startup" in
 * docs/internals/architecture.md has the diagram of the {@link State}s.
 */
public final class MemberStart implements StartedMember {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);
    private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(2);

    private final MemberParts parts;
    private final Discovery discovery;
    private final Extensions.@Nullable Opened recovery;
    private final Consumer<Throwable> failure;
    private final CompletableFuture<KvorumMember> ready = new CompletableFuture<>();

    /** Whether the process has {@code --force-new-cluster}. In {@link #config}, it is set only if it is to act. */
    private final boolean hasForceFlag;

    private volatile MemberSettings config;

    /** The reason why the member has stopped, if a recovery helps. */
    private volatile @Nullable Corruption corruption;

    /** No code of a caller runs under this lock: it may block on a thread that waits for it (deadlock). */
    private final Object lock = new Object();

    private @Nullable EventLoop searchLoop;
    private @Nullable CompletableFuture<DiscoveredCluster> search;

    private State state = new State.Reading();

    private sealed interface State {
        /** The member reads its data directory. */
        record Reading() implements State {}

        /** It has no WAL, and queries the other initial members. Only its peer port is open. */
        record Querying(EmptyMember member) implements State {}

        /** The extension waits, or prepares the data directory. Only the peer port is open. */
        record Recovering(RecoveryHost host) implements State {}

        /** It takes part in Raft. */
        record Running(RunningMember member) implements State {}

        record Closed() implements State {}
    }

    private MemberStart(
            MemberParts parts,
            MemberSettings config,
            boolean hasForceFlag,
            Discovery discovery,
            Extensions.@Nullable Opened recovery,
            Consumer<Throwable> failure) {
        this.parts = parts;
        this.config = config;
        this.hasForceFlag = hasForceFlag;
        this.discovery = discovery;
        this.recovery = recovery;
        this.failure = failure;
    }

    /**
     * Starts a member; see {@link MemberFactory#start}.
     *
     * @param discovery called only if the member has no log, or a corrupt one; may throw
     */
    public static MemberStart begin(
            MemberParts parts, MemberSettings given, Discovery discovery, Consumer<Throwable> failure) {
        boolean hasForceFlag = given.get(Setting.FORCE_NEW_CLUSTER);
        MemberSettings config;
        try {
            config = forcingOnce(parts, given);
        } catch (IOException e) {
            var refused = new MemberStart(parts, given, hasForceFlag, discovery, null, failure);
            refused.ready.completeExceptionally(refused.cannotOpen(e));
            return refused;
        }
        var recovery = parts.extensions(config).stream()
                .filter(MemberExtensionFactory::recovers)
                .findFirst()
                .map(factory -> new Extensions.Opened(
                        factory, factory.open(config, parts.source(), new Offline(parts), parts.metrics())))
                .orElse(null);
        return new MemberStart(parts, config, hasForceFlag, discovery, recovery, failure).begin(null);
    }

    /** Returns the settings without {@code --force-new-cluster} if the last start had it too, and has finished. */
    private static MemberSettings forcingOnce(MemberParts parts, MemberSettings given) throws IOException {
        var file = new ForcedFile(parts.environment().disk(), new ServerSettings(given));
        if (file.isUnfinished()) {
            LOG.atWarn().log("the last start was interrupted while it forced a new cluster; continuing that");
            return given.with(Setting.FORCE_NEW_CLUSTER, true);
        }
        if (!given.get(Setting.FORCE_NEW_CLUSTER) || !file.exists()) {
            return given;
        }
        LOG.atWarn()
                .addKeyValue("path", file.path())
                .log("ignoring --force-new-cluster, because the last start had it too; remove the flag. To force a new"
                        + " cluster again, delete this file");
        return given.with(Setting.FORCE_NEW_CLUSTER, false);
    }

    private MemberStart begin(@Nullable Corruption known) {
        try {
            // An invalid value must not be found only after a discovery or a repair.
            var _ = new ServerSettings(config).maxClusterVersion();
            // A WAL that was missing may be back.
            if (recovery != null && known != null && !(known.part() == Corruption.Part.LOG && known.intact())) {
                requireKnownFormat();
                recover(recovery, known);
            } else {
                start(new RecoveryOutcome.Restart());
            }
        } catch (RuntimeException | Error e) {
            ready.completeExceptionally(e);
        }
        return this;
    }

    /** Takes the next step from the state {@code Reading}. A WAL overrides the identity in {@code how}. */
    private void start(RecoveryOutcome how) {
        requireKnownFormat();
        var options = new ServerSettings(config);
        new UnfinishedRestore(parts, options).requireNone();
        boolean hasLog = parts.hasLog(options);
        if (how instanceof RecoveryOutcome.AsConfigured
                || (how instanceof RecoveryOutcome.Restart && !hasLog && recovery == null)) {
            query();
            return;
        }
        // Before a repair changes the cluster, this attempt also shows that the disk and the settings are usable.
        boolean forced = config.get(Setting.FORCE_NEW_CLUSTER);
        try {
            var finding = findingFile().read().filter(_ -> hasLog && !forced);
            if (finding.isPresent()) {
                throw findingFile().refusal(finding.get());
            }
            run(how instanceof RecoveryOutcome.Bootstrap ? discover().join() : config, how);
        } catch (RuntimeException e) {
            var found = CorruptionClassifier.of(e).filter(_ -> !forced).orElse(null);
            if (recovery == null || (found == null && !(e instanceof NoDataException))) {
                throw e;
            }
            recover(recovery, found);
        }
    }

    /** Finds out how a member without a WAL bootstraps or joins its cluster. */
    private void query() {
        synchronized (lock) {
            if (!(state instanceof State.Closed)) {
                var loop = loop();
                var empty = new EmptyMember(parts, new ServerSettings(config), loop);
                await(
                        new State.Querying(empty),
                        CompletableFuture.completedFuture(null)
                                .thenComposeAsync(begun -> initialMembers(), loop)
                                .thenComposeAsync(empty::identify, loop));
            }
        }
    }

    /** Leaves a member that is empty, or has the given corruption, to the extension. */
    private void recover(Extensions.Opened by, @Nullable Corruption found) {
        synchronized (lock) {
            if (!(state instanceof State.Closed)) {
                var host = new RecoveryHost(
                        parts,
                        new ServerSettings(config),
                        by.extension(),
                        parts.extensions(config).stream().anyMatch(MemberExtensionFactory::followsLog),
                        loop(),
                        found,
                        this::initialMembers,
                        cause -> failed(cause, false));
                // Also if the next call fails, the port is closed at the end.
                state = new State.Recovering(host);
                await(state, host.recover());
            }
        }
    }

    /** Enters a state, and starts again with its outcome. Called under the lock. */
    private void await(State waiting, CompletableFuture<RecoveryOutcome> outcome) {
        state = waiting;
        var _ = outcome.thenAcceptAsync(this::proceed, loop())
                .whenCompleteAsync(
                        (done, error) -> {
                            if (error != null) {
                                ready.completeExceptionally(Futures.unwrap(error));
                            }
                        },
                        loop());
    }

    private void proceed(RecoveryOutcome how) {
        State waiting;
        synchronized (lock) {
            waiting = state;
            if (waiting instanceof State.Closed) {
                return;
            }
            state = new State.Reading();
        }
        closePeerPort(waiting);
        if (how instanceof RecoveryOutcome.Removed) {
            failure.accept(new RemovedException());
        } else {
            start(how);
        }
    }

    private static void closePeerPort(State waiting) {
        if (waiting instanceof State.Querying querying) {
            querying.member().close();
        } else if (waiting instanceof State.Recovering recovering) {
            recovering.host().close();
        }
    }

    @Override
    public MemberStart restart() {
        abort();
        // The cluster that this flag has made may have other members by now.
        var next = config.with(Setting.FORCE_NEW_CLUSTER, false);
        return new MemberStart(parts, next, hasForceFlag, discovery, recovery, failure).begin(corruption);
    }

    /** Applies new settings to the running member, and keeps them for a restart. */
    public void reconfigure(MemberSettings given) {
        boolean forces = config.get(Setting.FORCE_NEW_CLUSTER);
        var next =
                given.get(Setting.FORCE_NEW_CLUSTER) && !forces ? given.with(Setting.FORCE_NEW_CLUSTER, false) : given;
        config = next;
        running().ifPresent(member -> member.reconfigure(next));
    }

    private FindingFile findingFile() {
        return new FindingFile(parts.environment().disk(), new ServerSettings(config));
    }

    /** Returns the loop for the time before the member runs. */
    private EventLoop loop() {
        synchronized (lock) {
            if (searchLoop == null) {
                searchLoop = parts.environment().newEventLoop("kvorum-discovery", ready::completeExceptionally);
            }
            return searchLoop;
        }
    }

    /** Completes with the settings, in which the initial members are named. */
    private CompletableFuture<MemberSettings> discover() {
        CompletableFuture<DiscoveredCluster> asked;
        synchronized (lock) {
            asked = search;
        }
        if (asked == null) {
            asked = discovery.discover(new MemberDiscoveryRequest(config, loop(), this::idOf));
            synchronized (lock) {
                search = asked;
            }
        }
        return asked.thenApply(cluster -> config.with(Setting.INITIAL_CLUSTER, cluster.initialCluster())
                .with(Setting.INITIAL_CLUSTER_TOKEN, cluster.token()));
    }

    private CompletableFuture<InitialCluster> initialMembers() {
        return discover().thenApply(found -> InitialMembers.initialMembers(parts, new ServerSettings(found)));
    }

    private void requireKnownFormat() {
        try {
            new ServerSettings(config)
                    .format()
                    .requireSupported(parts.environment().disk());
        } catch (IOException e) {
            throw cannotOpen(e);
        }
        if (recovery != null) {
            recovery.extension().checkFiles();
        }
    }

    private StartException cannotOpen(IOException cause) {
        return new StartException(
                "cannot open --data-dir " + config.dataDirectory() + ": " + FileFailure.text(cause), cause);
    }

    private void failed(Throwable cause, boolean alone) {
        // The cluster may expect a member at this address under another ID.
        var found = cause instanceof RemovedException
                ? Optional.of(new Corruption(
                        Corruption.Part.MEMBERSHIP, "the member in this data directory was removed from the cluster"))
                : CorruptionClassifier.of(cause);
        var finding = found.filter(each -> each.part().isRecorded());
        // The leader may be the one with the wrong volume, and only a recovery would delete the file when it has gone.
        // So a member tries again at its next start, as in etcd, unless it would then run a second cluster.
        var recorded = finding.filter(_ -> recovery != null || alone);
        recorded.ifPresent(findingFile()::write);
        if (recovery != null && found.isPresent()) {
            corruption = found.get();
            failure.accept(new RestartException(found.get()));
        } else {
            failure.accept(recorded.<Throwable>map(findingFile()::refusal)
                    .or(() -> finding.map(FindingFile::unrecorded))
                    .orElse(cause));
        }
    }

    private long idOf(String self, String token) {
        return parts.memberships().initial(self, token).members().get(0).id();
    }

    private void run(MemberSettings settings, RecoveryOutcome how) {
        RunningMember member;
        synchronized (lock) {
            if (state instanceof State.Closed) {
                return;
            }
            if (hasForceFlag && !settings.get(Setting.FORCE_NEW_CLUSTER)) {
                keepIgnoringForce();
            }
            member = open(settings, how);
            state = new State.Running(member);
            if (!hasForceFlag) {
                allowForce();
            }
        }
        var _ = member.ready().thenRun(() -> ready.complete(member));
    }

    /** A quarantine that has failed halfway may have moved the file. */
    private void keepIgnoringForce() {
        try {
            forcedFile().create();
        } catch (IOException e) {
            throw cannotOpen(e);
        }
    }

    private void allowForce() {
        try {
            forcedFile().delete();
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("path", forcedFile().path())
                    .addKeyValue("error", FileFailure.reason(e))
                    .log("failed to delete a file; --force-new-cluster is ignored while it exists");
        }
    }

    private ForcedFile forcedFile() {
        return new ForcedFile(parts.environment().disk(), new ServerSettings(config));
    }

    /** Reports corruption only if a second attempt, which reads all data again, finds it too. */
    private RunningMember open(MemberSettings settings, RecoveryOutcome how) {
        try {
            return RunningMember.start(parts, settings, recovery, how, this::failed);
        } catch (RuntimeException e) {
            var found = CorruptionClassifier.of(e).orElseThrow(() -> e);
            LOG.atWarn().addKeyValue("error", found.finding()).log("a check of the data has failed; reading it again");
            if (found.part() == Corruption.Part.LOG) {
                requireKnownDatabase();
            }
            return RunningMember.start(parts, settings, recovery, how, this::failed);
        }
    }

    /** The WAL of a newer etcd may look corrupt. Only its database has a version. */
    private void requireKnownDatabase() {
        try {
            StorageVersion.requireSupported(
                    parts.databases(), parts.environment().disk(), EngineStores.databaseOfEtcd(config.ownDirectory()));
        } catch (IOException e) {
            throw cannotOpen(e);
        }
    }

    /** Returns the member while it runs, even before it is ready. Blocks while it reads its disk. */
    public Optional<RunningMember> running() {
        synchronized (lock) {
            return state instanceof State.Running running ? Optional.of(running.member()) : Optional.empty();
        }
    }

    @Override
    public CompletableFuture<KvorumMember> ready() {
        return ready.copy();
    }

    @Override
    public void stepDown() {
        running().ifPresent(RunningMember::stepDown);
    }

    @Override
    public void close() {
        end(RunningMember::close);
    }

    @Override
    public void abort() {
        end(RunningMember::abort);
    }

    private void end(Consumer<RunningMember> how) {
        State last;
        EventLoop loop;
        synchronized (lock) {
            last = state;
            state = new State.Closed();
            loop = searchLoop;
        }
        if (last instanceof State.Running running) {
            how.accept(running.member());
        } else if (last instanceof State.Recovering recovering) {
            recovering.host().cancel();
        }
        if (loop != null && ready.isDone()) {
            // The loop has no work left, but may run a callback that waits for this thread.
            loop.close(CALLBACK_TIMEOUT);
        } else if (loop != null) {
            loop.close();
        }
        CompletableFuture<DiscoveredCluster> asked;
        synchronized (lock) {
            asked = search;
        }
        if (asked != null) {
            asked.cancel(false);
        }
        closePeerPort(last);
        ready.completeExceptionally(new CancellationException("the member was closed before it was ready"));
    }
}
