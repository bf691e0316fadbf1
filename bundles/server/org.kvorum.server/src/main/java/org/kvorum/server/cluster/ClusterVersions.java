// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.StartException;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.server.settings.ReleaseVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster version equal to the version of the oldest member. The leader polls the versions of all members at
 * intervals, and proposes a change if necessary. Runs on its loop until that is closed.
 *
 * <p>The protocol follows etcd's version monitor.
 */
public final class ClusterVersions {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVersions.class);
    private static final Duration INTERVAL = Duration.ofSeconds(4);

    /** Used at the first start, until all members have reported their version: they start at about the same time. */
    private static final Duration FIRST_INTERVAL = Duration.ofMillis(500);

    private final EventLoop loop;
    private final Membership membership;
    private final BooleanSupplier leading;
    private final MemberVersions versions;
    private final Function<Command, CompletableFuture<ApplyResult>> propose;
    private boolean asking;

    /**
     * Creates the task.
     *
     * @param leading returns whether this member is the leader
     * @param propose proposes a command and completes when it is applied
     */
    public ClusterVersions(
            EventLoop loop,
            Membership membership,
            BooleanSupplier leading,
            MemberVersions versions,
            Function<Command, CompletableFuture<ApplyResult>> propose) {
        this.loop = loop;
        this.membership = membership;
        this.leading = leading;
        this.versions = versions;
        this.propose = propose;
    }

    /** Starts the regular checks; any thread. */
    public void start() {
        loop.execute(this::askPeriodically);
    }

    /** Checks immediately, for example after this member has become the leader; any thread. */
    public void checkSoon() {
        loop.execute(this::ask);
    }

    private void askPeriodically() {
        ask();
        boolean settled = current()
                .filter(version -> !version.equals(ReleaseVersion.LOWEST))
                .isPresent();
        loop.schedule(settled ? INTERVAL : FIRST_INTERVAL, this::askPeriodically);
    }

    private void ask() {
        if (asking || !leading.getAsBoolean()) {
            return;
        }
        asking = true;
        var _ = versions.ask()
                .whenComplete((answers, failure) -> loop.execute(() -> {
                    if (failure == null && leading.getAsBoolean()) {
                        decide(current(), target(), answers).ifPresentOrElse(this::set, () -> asking = false);
                    } else {
                        asking = false;
                    }
                }));
    }

    private void set(ReleaseVersion version) {
        var _ = propose.apply(new ClusterVersionSet(version.toString()))
                .whenComplete((done, failure) -> loop.execute(() -> {
                    asking = false;
                    if (failure != null) {
                        LOG.atWarn()
                                .addKeyValue("cluster-version", version.brief())
                                .addKeyValue("error", failure)
                                .log("failed to update cluster version");
                    }
                }));
    }

    private Optional<ReleaseVersion> current() {
        return ReleaseVersion.parse(membership.clusterVersion());
    }

    private Optional<ReleaseVersion> target() {
        return ReleaseVersion.parse(membership.downgradeTarget());
    }

    /**
     * Returns the new cluster version, or empty if it does not change.
     *
     * @param current the cluster version, empty while there is none
     * @param target the target version of a downgrade, empty if there is none
     * @param members the versions of the members, empty for each unknown one
     */
    static Optional<ReleaseVersion> decide(
            Optional<ReleaseVersion> current, Optional<ReleaseVersion> target, List<Optional<ReleaseVersion>> members) {
        var lowest = members.stream().allMatch(Optional::isPresent)
                ? members.stream().flatMap(Optional::stream).min(ReleaseVersion::compareTo)
                : Optional.<ReleaseVersion>empty();
        if (current.isEmpty()) {
            return lowest.or(() -> Optional.of(ReleaseVersion.LOWEST));
        }
        if (lowest.isEmpty()) {
            return Optional.empty();
        }
        if (target.isPresent()) {
            return target.filter(version -> current.get().previous().equals(version)
                    && (lowest.get().previous().equals(version) || lowest.get().equals(version)));
        }
        return lowest.filter(
                version -> version.major() == current.get().major() && 0 < version.compareTo(current.get()));
    }

    /**
     * Checks that this member supports the cluster version.
     *
     * @throws StartException if the cluster is newer than this member
     */
    public static void requireSupported(String clusterVersion) {
        ReleaseVersion.parse(clusterVersion)
                .filter(version -> ReleaseVersion.own().compareTo(version) < 0)
                .ifPresent(version -> {
                    throw new StartException(
                            "invalid downgrade; server version is lower than determined cluster version: this member supports up to "
                                    + KvorumMember.ETCD_VERSION + ", the cluster runs at " + version.brief());
                });
    }

    /** Returns the version of the database format, or an empty string while the cluster has no version. */
    public static String storageVersion(String clusterVersion) {
        return ReleaseVersion.parse(clusterVersion)
                .map(version -> version.storage().toString())
                .orElse("");
    }
}
