// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.time.Duration;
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
 * Starts a member, with OSGi and without: immediately if its data is usable. Otherwise it opens only the peer port,
 * until the extension that recovers members has decided how it may start. The sequence is the same for all flags; see
 * "Startup" in docs/internals/architecture.md.
 */
public final class MemberStart implements StartedMember {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);
    private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(2);

    private final MemberParts parts;
    private final Discovery discovery;
    private final Extensions.Opened recovery;
    private final Consumer<Throwable> failure;
    private final CompletableFuture<KvorumMember> ready = new CompletableFuture<>();
    private volatile MemberSettings config;

    /** The reason why the member has stopped, if a recovery helps. */
    private volatile @Nullable Corruption corruption;

    /** No code of a caller runs under this lock: it may block on a thread that waits for it (deadlock). */
    private final Object lock = new Object();

    private @Nullable EventLoop searchLoop;
    private @Nullable CompletableFuture<DiscoveredCluster> search;

    private @Nullable RecoveryHost recovering;
    private @Nullable RunningMember running;
    private boolean ended;

    private MemberStart(
            MemberParts parts,
            MemberSettings config,
            Discovery discovery,
            Extensions.Opened recovery,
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
                .orElseThrow();
        return new MemberStart(parts, config, discovery, recovery, failure).begin(null);
    }

    private MemberStart begin(@Nullable Corruption known) {
        try {
            // An invalid value must not be found only after a discovery or a repair.
            var unused = new ServerSettings(config).maxClusterVersion();
            requireKnownFormat();
            // A WAL that was missing may be back.
            if (known != null && !(known.part() == Corruption.Part.LOG && known.intact())) {
                recover(known);
            } else {
                runOrRecover(new RecoveryOutcome.Restart());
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
        return findingFile().read().filter(any -> !config.get(Setting.FORCE_NEW_CLUSTER) && hasLog());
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

    private void requireKnownFormat() {
        try {
            new ServerSettings(config)
                    .format()
                    .requireSupported(parts.environment().disk());
        } catch (IOException e) {
            throw cannotOpen(e);
        }
        recovery.extension().checkFiles();
    }

    private StartException cannotOpen(IOException cause) {
        return new StartException(
                "cannot open --data-dir " + config.dataDirectory() + ": " + FileFailure.text(cause), cause);
    }

    private void runOrRecover(RecoveryOutcome how) {
        new UnfinishedRestore(parts, new ServerSettings(config)).requireNone();
        // Before a repair changes the cluster, the attempt must show that the disk and the settings are usable.
        if (how instanceof RecoveryOutcome.Restart && !config.get(Setting.AUTO_REPAIR) && !hasLog()) {
            recover(null);
            return;
        }
        try {
            rejectIfFindingExists();
            // The recovery has run the discovery before it lets a member bootstrap a cluster.
            run(how instanceof RecoveryOutcome.Bootstrap ? discover().join() : config, new Recovered(recovery, how));
        } catch (NoDataException e) {
            recover(null);
        } catch (RuntimeException e) {
            recover(CorruptionClassifier.of(e)
                    .filter(found -> mayPass(found) && !config.get(Setting.FORCE_NEW_CLUSTER))
                    .orElseThrow(() -> e));
        }
    }

    /** Returns whether waiting can help: through a repair, or because other members get the right volumes. */
    private boolean mayPass(Corruption found) {
        return config.get(Setting.AUTO_REPAIR) || found.part().isRecorded() || found.part() == Corruption.Part.IDENTITY;
    }

    private void recover(@Nullable Corruption found) {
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
                    recovery.extension(),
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
        var unused = recovered
                .thenAcceptAsync(
                        how -> {
                            waiting.close();
                            synchronized (lock) {
                                recovering = null;
                            }
                            if (how instanceof RecoveryOutcome.Removed) {
                                failure.accept(new RemovedException());
                            } else {
                                requireKnownFormat();
                                runOrRecover(how);
                            }
                        },
                        loop)
                .exceptionally(error -> {
                    ready.completeExceptionally(Futures.unwrap(error));
                    return null;
                });
    }

    private void failed(Throwable cause) {
        // The cluster may expect a member at this address under another ID.
        var found = cause instanceof RemovedException
                ? Optional.of(new Corruption(
                        Corruption.Part.MEMBERSHIP, "the member in this data directory was removed from the cluster"))
                : CorruptionClassifier.of(cause);
        found.filter(each -> each.part().isRecorded()).ifPresent(findingFile()::write);
        var waitsFor = found.filter(this::mayPass).orElse(null);
        corruption = waitsFor;
        failure.accept(waitsFor == null ? cause : new RestartException(waitsFor));
    }

    private long idOf(String self, String token) {
        return parts.memberships().initial(self, token).members().get(0).id();
    }

    private void run(MemberSettings settings, Recovered recovered) {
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
    private RunningMember open(MemberSettings settings, Recovered recovered) {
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
        EventLoop loop;
        synchronized (lock) {
            ended = true;
            member = running;
            running = null;
            loop = searchLoop;
            if (recovering != null) {
                recovering.cancel();
            }
        }

        if (member != null) {
            how.accept(member);
        }
        if (loop != null && ready.isDone()) {
            // The loop has no work left, but may run a callback that waits for this thread.
            loop.close(CALLBACK_TIMEOUT);
        } else if (loop != null) {
            loop.close();
        }
        CompletableFuture<DiscoveredCluster> asked;
        RecoveryHost waiting;

        synchronized (lock) {
            asked = search;
            waiting = recovering;
            recovering = null;
        }
        if (asked != null) {
            asked.cancel(false);
        }

        if (waiting != null) {
            waiting.close();
        }
        ready.completeExceptionally(new CancellationException("the member was closed before it was ready"));
    }
}
