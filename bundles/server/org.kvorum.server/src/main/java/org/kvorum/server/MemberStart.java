// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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
import org.kvorum.server.start.BootstrapCheck;
import org.kvorum.server.start.FindingFile;
import org.kvorum.server.start.InitialMembers;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.NoDataException;
import org.kvorum.server.start.Recovered;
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
 * Starts a member, with OSGi and without: immediately if it has a log, otherwise after the discovery of the initial
 * members of its cluster. If an extension recovers it, a member that is empty or corrupt waits for that.
 */
public final class MemberStart implements StartedMember {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);

    private final MemberParts parts;
    private final Discovery discovery;
    private final Extensions.@Nullable Opened recovery;
    private final Consumer<Throwable> failure;
    private final CompletableFuture<KvorumMember> ready = new CompletableFuture<>();
    private volatile MemberSettings config;

    /** The reason why the member has stopped, if a recovery helps. */
    private volatile @Nullable Corruption corruption;

    /** No code of a caller runs under this lock: it may block on a thread that waits for it (deadlock). */
    private final Object lock = new Object();

    private @Nullable EventLoop searchLoop;
    private @Nullable CompletableFuture<DiscoveredCluster> search;
    private @Nullable BootstrapCheck bootstrapCheck;
    private @Nullable RecoveryHost recovering;
    private @Nullable RunningMember running;
    private boolean ended;

    private MemberStart(
            MemberParts parts,
            MemberSettings config,
            Discovery discovery,
            Extensions.@Nullable Opened recovery,
            Consumer<Throwable> failure) {
        this.parts = parts;
        this.config = config;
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
            MemberParts parts, MemberSettings config, Discovery discovery, Consumer<Throwable> failure) {

        var recovery = parts.extensions(config).stream()
                .filter(MemberExtensionFactory::recovers)
                .findFirst()
                .map(factory -> new Extensions.Opened(
                        factory, factory.open(config, parts.source(), new Offline(parts), parts.metrics())))
                .orElse(null);
        return new MemberStart(parts, config, discovery, recovery, failure).begin(null);
    }

    private MemberStart begin(@Nullable Corruption known) {
        try {
            // An invalid value must not be found only after a discovery or a repair.
            var unused = new ServerSettings(config).maxClusterVersion();
            requireKnownFormat();
            // A WAL that was missing may be back.
            if (recovery != null && known != null && !(known.part() == Corruption.Part.LOG && known.intact())) {
                recover(recovery, known);
            } else if (recovery != null) {

                runOrRecover(new Recovered(recovery, new RecoveryOutcome.Restart()));
            } else if (hasLog()) {
                runWithoutRecovery(config);
            } else {
                new UnfinishedRestore(parts, new ServerSettings(config)).requireNone();
                failStartWith(discover()
                        .thenCompose(settings -> checkBootstrap(settings).thenRun(() -> runWithoutRecovery(settings))));
            }
        } catch (RuntimeException | Error e) {
            ready.completeExceptionally(e);
        }
        return this;
    }

    @Override
    public MemberStart restart() {
        abort();
        // The cluster that this flag has made may have other members by now.
        var next = config.with(Setting.FORCE_NEW_CLUSTER, false);
        return new MemberStart(parts, next, discovery, recovery, failure).begin(corruption);
    }

    /** Applies new settings to the running member, and keeps them for a restart. */
    public void reconfigure(MemberSettings next) {
        config = next;
        running().ifPresent(member -> member.reconfigure(next));
    }

    private FindingFile findingFile() {
        return new FindingFile(parts.environment().disk(), new ServerSettings(config));
    }

    /** Returns what an earlier process has recorded, unless the operator has chosen this data anyway. */
    private Optional<Corruption> finding() {
        return findingFile().read().filter(any -> !config.get(Setting.FORCE_NEW_CLUSTER));
    }

    private void rejectIfFindingExists() {
        finding().ifPresent(found -> {
            throw new StartException(
                    found.part(),
                    found.finding(),
                    "start with --auto-repair, and see \"When a member needs an operator\" in docs/operate/self-repair.md");
        });
    }

    private boolean hasLog() {
        var wal = new ServerSettings(config).wal();
        try {
            return parts.wals().exists(parts.environment().disk(), wal);
        } catch (IOException e) {
            throw new StartException("cannot read " + wal.walDirectory() + ": " + FileFailure.reason(e), e);
        }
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

    private void failStartWith(CompletableFuture<Void> step) {
        var unused = step.exceptionally(error -> {
            ready.completeExceptionally(Futures.unwrap(error));
            return null;
        });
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

    private CompletableFuture<Void> checkBootstrap(MemberSettings settings) {
        BootstrapCheck check;
        synchronized (lock) {
            if (ended) {
                return new CompletableFuture<>();
            }
            check = new BootstrapCheck(parts, new ServerSettings(settings), loop(), this::hasLog);
            bootstrapCheck = check;
        }
        return check.run();
    }

    private void runWithoutRecovery(MemberSettings settings) {
        if (hasLog()) {
            rejectIfFindingExists();
        } else {
            // A restore may have begun while this member has waited.
            new UnfinishedRestore(parts, new ServerSettings(settings)).requireNone();
        }
        run(settings, null);
    }

    private void runOrRecover(Recovered how) {
        new UnfinishedRestore(parts, new ServerSettings(config)).requireNone();
        try {
            rejectIfFindingExists();
            // The recovery has run the discovery before it lets a member bootstrap a cluster.
            run(how.outcome() instanceof RecoveryOutcome.Bootstrap ? discover().join() : config, how);
        } catch (NoDataException e) {
            recover(how.by(), null);
        } catch (RuntimeException e) {
            var found = CorruptionClassifier.of(e).filter(any -> !config.get(Setting.FORCE_NEW_CLUSTER));
            recover(how.by(), found.orElseThrow(() -> e));
        }
    }

    private void recover(Extensions.Opened by, @Nullable Corruption found) {
        CompletableFuture<RecoveryOutcome> recovered;
        RecoveryHost waiting;
        EventLoop loop;
        synchronized (lock) {
            if (ended) {
                return;
            }
            loop = loop();
            waiting = new RecoveryHost(
                    parts,
                    new ServerSettings(config),
                    by.extension(),
                    parts.extensions(config).stream().anyMatch(MemberExtensionFactory::followsLog),
                    loop,
                    found,
                    () -> discover()
                            .thenApply(bootstrapped ->
                                    InitialMembers.initialMembers(parts, new ServerSettings(bootstrapped))),
                    this::failed);
            recovering = waiting;
            recovered = waiting.recover();
        }
        failStartWith(recovered.thenAcceptAsync(
                how -> {
                    waiting.close();
                    synchronized (lock) {
                        recovering = null;
                    }
                    if (how instanceof RecoveryOutcome.Removed) {
                        failure.accept(new RemovedException());
                    } else {
                        requireKnownFormat();
                        runOrRecover(new Recovered(by, how));
                    }
                },
                loop));
    }

    private void failed(Throwable cause) {
        if (recovery != null) {
            // The cluster may expect a member at this address under another ID.
            corruption = cause instanceof RemovedException
                    ? new Corruption(
                            Corruption.Part.MEMBERSHIP,
                            "the member in this data directory was removed from the cluster")
                    : CorruptionClassifier.of(cause).orElse(null);
            CorruptionClassifier.of(cause)
                    .filter(found ->
                            found.part() == Corruption.Part.HISTORY || found.part() == Corruption.Part.ROLLBACK)
                    .ifPresent(findingFile()::write);
        }
        var found = corruption;
        failure.accept(found == null ? cause : new RestartException(found));
    }

    private long idOf(String self, String token) {
        return parts.memberships().initial(self, token).members().get(0).id();
    }

    private void run(MemberSettings settings, @Nullable Recovered recovered) {
        RunningMember member;
        synchronized (lock) {
            if (ended) {
                return;
            }
            member = open(settings, recovered);
            running = member;
        }
        var unused = member.ready().thenRun(() -> ready.complete(member));
    }

    /** Reports corruption only if a second attempt, which reads all data again, finds it too. */
    private RunningMember open(MemberSettings settings, @Nullable Recovered recovered) {
        try {
            return RunningMember.start(parts, settings, recovered, this::failed);
        } catch (RuntimeException e) {
            var found = CorruptionClassifier.of(e).orElseThrow(() -> e);
            LOG.atWarn().addKeyValue("error", found.finding()).log("a check of the data has failed; reading it again");
            if (found.part() == Corruption.Part.LOG) {
                requireKnownDatabase();
            }
            return RunningMember.start(parts, settings, recovered, this::failed);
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
            return Optional.ofNullable(running);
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
        RunningMember member;
        CompletableFuture<DiscoveredCluster> asked;
        EventLoop loop;
        synchronized (lock) {
            ended = true;
            member = running;
            running = null;
            asked = search;
            loop = searchLoop;
            if (recovering != null) {
                recovering.cancel();
            }
        }
        if (asked != null) {
            asked.cancel(false);
        }
        if (member != null) {
            how.accept(member);
        }
        if (loop != null) {
            loop.close();
        }
        RecoveryHost waiting;
        BootstrapCheck check;
        synchronized (lock) {
            check = bootstrapCheck;
            waiting = recovering;
            recovering = null;
        }
        if (check != null) {
            check.close();
        }
        if (waiting != null) {
            waiting.close();
        }
        ready.completeExceptionally(new CancellationException("the member was closed before it was ready"));
    }
}
