// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberFactory;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.StartedMember;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Parts;
import org.kvorum.text.FileFailure;

/**
 * Starts a member, with OSGi and without: at once if it has a log, otherwise after the discovery of the founders of its
 * cluster.
 */
public final class MemberStart implements StartedMember {
    private final Parts parts;
    private final MemberSettings config;
    private final Consumer<Throwable> failure;
    private final CompletableFuture<Member> ready = new CompletableFuture<>();

    /** No code of a caller runs under this lock: it may block on a thread that waits for it (deadlock). */
    private final Object lock = new Object();

    private @Nullable EventLoop searchLoop;
    private @Nullable CompletableFuture<DiscoveredCluster> search;
    private @Nullable RunningMember running;
    private boolean ended;

    private MemberStart(Parts parts, MemberSettings config, Consumer<Throwable> failure) {
        this.parts = parts;
        this.config = config;
        this.failure = failure;
    }

    /**
     * Starts a member; see {@link MemberFactory#start}.
     *
     * @param discovery asked only if the member has no log; may throw
     */
    public static MemberStart begin(
            Parts parts, MemberSettings config, Discovery discovery, Consumer<Throwable> failure) {
        var start = new MemberStart(parts, config, failure);
        try {
            if (start.hasLog()) {
                start.run(config);
            } else {
                start.discover(discovery);
            }
        } catch (RuntimeException | Error e) {
            start.ready.completeExceptionally(e);
        }
        return start;
    }

    private boolean hasLog() {
        var wal = new ServerSettings(config).wal();
        try {
            return parts.wals().exists(parts.environment().disk(), wal);
        } catch (IOException e) {
            throw new StartException("cannot read " + wal.walDirectory() + ": " + FileFailure.reason(e), e);
        }
    }

    private void discover(Discovery discovery) {
        var loop = parts.environment().newEventLoop("kvorum-discovery", ready::completeExceptionally);
        synchronized (lock) {
            searchLoop = loop;
        }
        var asked = discovery.discover(new DiscoveryRequest(config, loop, this::idOf));
        synchronized (lock) {
            search = asked;
        }
        var unused = asked.thenAccept(cluster -> run(config.with(Setting.INITIAL_CLUSTER, cluster.initialCluster())
                        .with(Setting.INITIAL_CLUSTER_TOKEN, cluster.token())))
                .exceptionally(error -> {
                    ready.completeExceptionally(Futures.unwrap(error));
                    return null;
                });
    }

    private long idOf(String self, String token) {
        return parts.memberships().initial(self, token).members().get(0).id();
    }

    private void run(MemberSettings settings) {
        RunningMember member;
        synchronized (lock) {
            if (ended) {
                return;
            }
            member = RunningMember.start(parts, settings, failure);
            running = member;
        }
        var unused = member.ready().thenRun(() -> ready.complete(member));
    }

    /** Returns the member while it runs, even before it is ready. Blocks while it reads its disk. */
    public Optional<RunningMember> running() {
        synchronized (lock) {
            return Optional.ofNullable(running);
        }
    }

    @Override
    public CompletableFuture<Member> ready() {
        return ready.copy();
    }

    @Override
    public void handOver() {
        running().ifPresent(RunningMember::handOver);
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
        ready.completeExceptionally(new CancellationException("the member was closed before it was ready"));
    }
}
