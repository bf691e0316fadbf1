// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.Discovery;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartedMember;

/** A member that runs without OSGi. If it has no log, it first discovers the founders of its cluster. */
final class PlainMember implements StartedMember {
    private final MemberSettings config;
    private final Parts parts;
    private final Consumer<Throwable> failure;
    private final EventLoop searchLoop;
    private final CompletableFuture<Member> ready = new CompletableFuture<>();

    private final Object lock = new Object();
    private @Nullable CompletableFuture<DiscoveredCluster> search;
    private MemberStarter.@Nullable Started running;
    private boolean ended;

    PlainMember(MemberSettings config, Parts parts, Consumer<Throwable> failure) {
        this.config = config;
        this.parts = parts;
        this.failure = failure;
        this.searchLoop = parts.environment().newEventLoop("kvorum-start", this::refuse);
    }

    /** Starts the member at once if it has a log, otherwise after the discovery of its cluster. */
    void begin(PartSource source) {
        try {
            if (MemberStarter.hasLog(parts, config)) {
                start(config);
                return;
            }
            var asked = mode(source).discover(MemberStarter.question(parts, config, searchLoop));
            synchronized (lock) {
                search = asked;
            }
            var unused = asked.whenComplete(this::found);
        } catch (RuntimeException | Error e) {
            refuse(e);
        }
    }

    private Discovery mode(PartSource source) {
        var name = config.get(Setting.DISCOVERY_MODE);
        var modes = source.parts(Discovery.class);
        return modes.stream()
                .filter(mode -> mode.mode().equals(name))
                .findFirst()
                .orElseThrow(() -> Missing.choice(
                        "discovery mode",
                        "--discovery-mode",
                        name,
                        modes.stream().map(Discovery::mode).toList()));
    }

    private void found(@Nullable DiscoveredCluster cluster, @Nullable Throwable reason) {
        if (cluster == null) {
            refuse(reason == null ? new CancellationException() : reason);
            return;
        }
        start(MemberStarter.founding(config, cluster));
    }

    private void start(MemberSettings settings) {
        Runnable tell;
        synchronized (lock) {
            if (ended) {
                return;
            }
            try {
                var started = MemberStarter.start(parts, settings, failure);
                running = started;
                tell = () -> {
                    var unused = started.ready().thenRun(() -> ready.complete(started.member()));
                };
            } catch (RuntimeException | Error e) {
                tell = () -> refuse(e);
            }
        }
        // Call without the lock: a listener may block on a thread that waits for it (deadlock).
        tell.run();
    }

    private void refuse(Throwable reason) {
        ready.completeExceptionally(reason);
    }

    @Override
    public CompletableFuture<Member> ready() {
        return ready.copy();
    }

    @Override
    public void handOver() {
        MemberStarter.Started leaving;
        synchronized (lock) {
            leaving = running;
        }
        if (leaving != null) {
            leaving.handOver().run();
        }
    }

    @Override
    public void close() {
        end(MemberStarter.Started::stop);
    }

    @Override
    public void abort() {
        end(MemberStarter.Started::abort);
    }

    private void end(Function<MemberStarter.Started, Runnable> how) {
        MemberStarter.Started ending;
        synchronized (lock) {
            ended = true;
            ending = running;
            running = null;
            if (search != null) {
                search.cancel(false);
            }
        }
        if (ending != null) {
            how.apply(ending).run();
        }
        searchLoop.close();
        ready.completeExceptionally(new CancellationException("the member was closed before it was ready"));
    }
}
