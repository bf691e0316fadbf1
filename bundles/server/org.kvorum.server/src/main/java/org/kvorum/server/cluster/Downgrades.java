// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.Command;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.server.settings.ReleaseVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and ends downgrades of the cluster. During a downgrade, each member can be replaced by one of the target
 * version. After the last one, the leader ends the downgrade. Thread-safe.
 *
 * <p>The protocol follows etcd's downgrades.
 *
 * @param catchUp completes when this member has applied everything that was acknowledged before
 * @param propose proposes a command and completes when it is applied
 */
public record Downgrades(
        Membership membership,
        Supplier<CompletableFuture<Void>> catchUp,
        Function<Command, CompletableFuture<ApplyResult>> propose) {
    private static final Logger LOG = LoggerFactory.getLogger(Downgrades.class);

    /** Performs the action and completes with the cluster version. */
    public CompletableFuture<String> run(DowngradeAction action, String version) {
        return switch (action) {
            case VALIDATE -> validate(version).thenApply(target -> membership.clusterVersion());
            case ENABLE ->
                validate(version)
                        .thenCompose(target -> propose.apply(new DowngradeInfoSet(true, target.toString())))
                        .thenApply(done -> membership.clusterVersion());
            case CANCEL -> cancel().thenApply(done -> membership.clusterVersion());
        };
    }

    private CompletableFuture<ReleaseVersion> validate(String text) {
        var target = ReleaseVersion.parseShort(text);
        if (target.isEmpty()) {
            return failed(ErrorCode.WRONG_DOWNGRADE_VERSION_FORMAT);
        }
        if (current().isEmpty()) {
            return failed(ErrorCode.CLUSTER_VERSION_UNAVAILABLE);
        }
        return catchUp.get().thenApply(done -> {
            if (current()
                    .filter(version -> version.previous().equals(target.get()))
                    .isEmpty()) {
                throw new RequestException(ErrorCode.INVALID_DOWNGRADE_TARGET_VERSION);
            }
            if (!membership.downgradeTarget().isEmpty()) {
                throw new RequestException(ErrorCode.DOWNGRADE_IN_PROGRESS);
            }
            return target.get();
        });
    }

    /** Ends the current downgrade. As in etcd, it is no error if there is none. */
    private CompletableFuture<?> cancel() {
        return catchUp.get()
                .thenCompose(done -> membership.downgradeTarget().isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : propose.apply(new DowngradeInfoSet(false, "")));
    }

    private Optional<ReleaseVersion> current() {
        return ReleaseVersion.parse(membership.clusterVersion());
    }

    /**
     * Checks at each interval whether all members run the target version; if so, the leader ends the downgrade. Stops
     * when {@code over} returns true. An interval of zero disables the checks.
     */
    public void endWhenReached(
            EventLoop loop, Duration interval, BooleanSupplier leading, MemberVersions versions, BooleanSupplier over) {
        if (interval.isZero() || interval.isNegative()) {
            return;
        }
        loop.schedule(interval, () -> {
            if (over.getAsBoolean()) {
                return;
            }
            var target = ReleaseVersion.parse(membership.downgradeTarget());
            if (target.isPresent() && leading.getAsBoolean()) {
                var _ = versions.ask().thenAccept(members -> {
                    if (members.stream().allMatch(target::equals)) {
                        LOG.atInfo()
                                .addKeyValue("cluster-version", target.get().brief())
                                .log("the cluster has been downgraded");
                        var _ = cancel();
                    }
                });
            }
            endWhenReached(loop, interval, leading, versions, over);
        });
    }

    private static <T> CompletableFuture<T> failed(ErrorCode error) {
        return RequestException.failed(error);
    }
}
