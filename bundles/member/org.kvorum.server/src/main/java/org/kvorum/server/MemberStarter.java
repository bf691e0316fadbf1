// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kvorum.api.discovery.DiscoveredCluster;
import org.kvorum.api.discovery.DiscoveryRequest;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.text.FileFailure;

/** Starts members without OSGi. The code for the OSGi framework uses it too. */
public final class MemberStarter {
    private MemberStarter() {}

    /**
     * Returns whether the member has a log from an earlier start. If so, it continues from there and needs no discovery
     * of founders.
     *
     * @throws StartException if its directory cannot be read
     */
    public static boolean hasLog(Parts parts, MemberSettings settings) {
        var wal = new ServerSettings(settings).wal();
        try {
            return parts.wals().exists(parts.environment().disk(), wal);
        } catch (IOException e) {
            throw new StartException("cannot read " + wal.walDirectory() + ": " + FileFailure.reason(e), e);
        }
    }

    /** Creates the discovery request for a member that has no log. */
    public static DiscoveryRequest question(Parts parts, MemberSettings settings, EventLoop loop) {
        return new DiscoveryRequest(settings, loop, parts.environment().clock(), (self, token) -> parts.memberships()
                .initial(self, token)
                .members()
                .get(0)
                .id());
    }

    /** Returns the settings with the initial cluster replaced by the discovered one. */
    public static MemberSettings founding(MemberSettings settings, DiscoveredCluster cluster) {
        return settings.with(Setting.INITIAL_CLUSTER, cluster.initialCluster())
                .with(Setting.INITIAL_CLUSTER_TOKEN, cluster.token());
    }

    /**
     * Opens the data directory and starts the member. Blocks while it reads the disk.
     *
     * @param failure called once if the member fails later; it then serves no requests and should be closed
     * @throws StartException if the member cannot start; all resources are then closed, and the caller may try again
     */
    public static Started start(Parts parts, MemberSettings settings, Consumer<Throwable> failure) {
        var opened = new KeptOpen(parts.environment());
        try {
            return begin(new RunningMember(parts.in(opened), opened, new ServerSettings(settings), failure));
        } catch (RuntimeException | Error e) {
            opened.closeAll();
            throw e;
        }
    }

    private static Started begin(RunningMember member) {
        try {
            return new Started(
                    member,
                    member.begin(),
                    member::reconfigure,
                    member::resign,
                    member::handOver,
                    member::close,
                    member::abort);
        } catch (RuntimeException | Error e) {
            member.abort();
            throw e;
        }
    }

    /**
     * A member that was started.
     *
     * @param member the member
     * @param ready completes when the member has joined its cluster, or has tried that for five seconds
     * @param reconfigure applies new settings to the running member; settings that are read only at a start have no
     *     effect
     * @param resign transfers the leadership and declines it from then on; completes when another member leads, or none
     *     can
     * @param handOver the same, but blocks
     * @param stop transfers the leadership and stops the member; returns when its files are closed
     * @param abort stops the member like a crash, without a message to the others; returns when its files are closed
     */
    public record Started(
            Member member,
            CompletableFuture<Void> ready,
            Consumer<MemberSettings> reconfigure,
            Supplier<CompletableFuture<Void>> resign,
            Runnable handOver,
            Runnable stop,
            Runnable abort) {}
}
