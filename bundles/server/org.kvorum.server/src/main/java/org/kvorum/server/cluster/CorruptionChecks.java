// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.HashComparison;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Detects members whose keys differ from those of the others, by comparing hashes at the same revision. The rules are
 * etcd's, so that members of both kinds come to the same result. Thread-safe.
 */
public final class CorruptionChecks {
    /** The time for one response. A peer reads all of its records for it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Logger log;
    private final LocalMember own;
    private final Membership membership;
    private final Supplier<PeerClient> client;
    private final LongConsumer alarm;
    private volatile long comparedCompaction;

    /**
     * This member.
     *
     * @param hash computes the hash of its keys at a revision, 0 for the current one
     * @param compactions returns the hashes of its latest compactions, oldest first
     * @param catchUp completes when it has applied everything that was acknowledged before
     * @param leading returns whether it is the leader; only a leader compares regularly
     * @param stopped returns whether it has stopped
     */
    public record LocalMember(
            long id,
            long clusterId,
            LongFunction<CompletableFuture<KvHash>> hash,
            Supplier<List<KvHash.Value>> compactions,
            Supplier<CompletableFuture<Void>> catchUp,
            BooleanSupplier leading,
            BooleanSupplier stopped) {}

    /**
     * Creates the checks.
     *
     * @param alarm raises the alarm for a member; 0 if it is unknown which one is corrupt
     */
    public CorruptionChecks(
            Logger log, LocalMember own, Membership membership, Supplier<PeerClient> client, LongConsumer alarm) {
        this.log = log;
        this.own = own;
        this.membership = membership;
        this.client = client;
        this.alarm = alarm;
    }

    /**
     * Compares the keys of a starting member with those of its running peers. Blocks.
     *
     * @throws StartException if they differ
     */
    public void checkBeforeStart() {
        log.atInfo().addKeyValue("local-member-id", hex(own.id())).log("starting initial corruption check");
        if (!(own.hash().apply(0).join() instanceof KvHash.Value local)) {
            throw new AssertionError("no hash for the current revision");
        }
        var different = new ArrayList<String>();
        var hashes = ask(local, true).join();
        hashes.byMember().forEach((id, remote) -> {
            if (!hashes.comparableWith(own.id()).contains(id)) {
                warning(id, local, remote).log("found different compact revision values from remote peer");
            } else if (hashes.differentFrom(own.id()).contains(id)) {
                warning(id, local, remote).log("found different hash values from remote peer");
                different.add(hex(id));
            }
        });
        if (!different.isEmpty()) {
            var message = hex(own.id()) + " found data inconsistency with peers: at revision " + local.hashRevision()
                    + ", its hash differs from that of " + String.join(", ", different);
            var remedy = "if only this member differs, remove it from the cluster and add it again";
            throw MemberInfo.quorum(membership.members().size()) <= different.size()
                    ? new StartException(Corruption.Part.STORE, message, remedy)
                    : new StartException(message + "; " + remedy);
        }
        int compared = hashes.comparableWith(own.id()).size() - 1;
        (compared == 0 && 1 < membership.members().size() ? log.atWarn() : log.atInfo())
                .addKeyValue("local-member-id", hex(own.id()))
                .addKeyValue("number-of-peers-checked", compared)
                .log(
                        compared == 0
                                ? "initial corruption check has no result, because no peer returned a comparable hash; starting anyway"
                                : "initial corruption checking passed; no corruption");
    }

    /** Compares the current keys after each interval, until the member stops. Zero disables this. */
    public void compareRegularly(EventLoop loop, Duration interval) {
        repeat(loop, interval, this::compare);
    }

    /**
     * Compares the hashes of the latest compactions after each interval, until the member stops. Zero disables this.
     */
    public void compareCompactionsRegularly(EventLoop loop, Duration interval) {
        repeat(loop, interval, () -> compareCompactions(newCompactions(), 0));
    }

    private void repeat(EventLoop loop, Duration interval, Supplier<CompletableFuture<Void>> check) {
        if (interval.isZero() || interval.isNegative()) {
            return;
        }
        loop.schedule(interval, () -> {
            if (own.stopped().getAsBoolean()) {
                return;
            }
            var checked = own.leading().getAsBoolean() ? check.get() : CompletableFuture.<Void>completedFuture(null);
            var _ = checked.whenComplete((done, failure) -> {
                if (failure != null) {
                    log.atWarn().addKeyValue("error", failure).log("failed to check the hashes of members");
                }
                repeat(loop, interval, check);
            });
        });
    }

    private CompletableFuture<Void> compare() {
        return own.hash().apply(0).thenCompose(first -> {
            var before = (KvHash.Value) first;
            return ask(before, false)
                    .thenCompose(hashes -> own.catchUp()
                            .get()
                            .thenCompose(done -> own.hash().apply(0))
                            .thenAccept(second -> judge(before, (KvHash.Value) second, hashes)));
        });
    }

    /** Raises at most one alarm, as etcd does. */
    private void judge(KvHash.Value before, KvHash.Value after, HashComparison hashes) {
        if (after.hash() != before.hash()
                && after.hashRevision() == before.hashRevision()
                && after.compactRevision() == before.compactRevision()) {
            log.atWarn()
                    .addKeyValue("revision", before.hashRevision())
                    .addKeyValue("compact-revision", before.compactRevision())
                    .log("found hash mismatch");
            alarm.accept(own.id());
            return;
        }
        var different = hashes.differentFrom(own.id());
        for (var response : hashes.byMember().entrySet()) {
            var remote = response.getValue();
            @Nullable String reason = null;
            if (remote.currentRevision() > after.currentRevision()) {
                reason = "revision from follower must be less than or equal to leader's";
            } else if (remote.compactRevision() > after.compactRevision()) {
                reason = "compact revision from follower must be less than or equal to leader's";
            } else if (different.contains(response.getKey())) {
                reason = "same compact revision then hashes must match";
            }
            if (reason != null) {
                warning(response.getKey(), before, remote).log(reason);
                alarm.accept(response.getKey());
                return;
            }
        }
    }

    /** Returns the compactions that were not compared with all members yet, newest first. */
    private List<KvHash.Value> newCompactions() {
        var unchecked = new ArrayList<KvHash.Value>();
        for (var hash : own.compactions().get()) {
            if (comparedCompaction < hash.hashRevision()) {
                unchecked.add(0, hash);
            }
        }
        return unchecked;
    }

    /** Compares one compaction after the other, until one has a result. */
    private CompletableFuture<Void> compareCompactions(List<KvHash.Value> newestFirst, int index) {
        if (index == newestFirst.size()) {
            log.atInfo().addKeyValue("number-of-hashes-checked", index).log("finished compaction hash check");
            return CompletableFuture.completedFuture(null);
        }
        var local = newestFirst.get(index);
        int members = membership.members().size();
        return ask(local, false)
                .thenCompose(hashes -> judgeCompaction(local, hashes, members)
                        ? CompletableFuture.completedFuture(null)
                        : compareCompactions(newestFirst, index + 1));
    }

    /** Returns whether the comparison had a result. The quorum is right; the members with other hashes are corrupt. */
    private boolean judgeCompaction(KvHash.Value local, HashComparison hashes, int members) {
        var comparable = hashes.comparableWith(own.id());
        int compared = comparable.size() - 1;
        if (hashes.differentFrom(own.id()).isEmpty()) {
            if (comparable.size() < members || compared == 0) {
                return false;
            }
            comparedCompaction = local.hashRevision();
            log.atInfo()
                    .addKeyValue("revision", local.hashRevision())
                    .addKeyValue("number-of-peers-checked", compared)
                    .log("successfully checked hash on whole cluster");
            return true;
        }
        int quorum = MemberInfo.quorum(members);
        var group = hashes.among(comparable).largestGroup();
        boolean decided = group.size() >= quorum;
        var corrupt =
                decided ? comparable.stream().filter(id -> !group.contains(id)).toList() : List.of(0L);
        log.atError()
                .addKeyValue("revision", local.hashRevision())
                .addKeyValue("compact-revision", local.compactRevision())
                .addKeyValue(
                        "corrupted-members",
                        decided
                                ? corrupt.stream().map(CorruptionChecks::hex).collect(Collectors.joining(", "))
                                : "unknown")
                .log("Detected compaction hash mismatch");
        corrupt.forEach(alarm::accept);
        return true;
    }

    /** Requests the hashes of all members at the revision of the local one. */
    private CompletableFuture<HashComparison> ask(KvHash.Value local, boolean verbose) {
        var others = membership.members().stream()
                .filter(member -> member.id() != own.id())
                .toList();
        return HashComparison.collect(
                        others,
                        local.hashRevision(),
                        (member, revision) -> client.get()
                                .hashKv(member.peerUrls(), own.clusterId(), revision, TIMEOUT)
                                .whenComplete((hash, failure) -> {
                                    if (verbose && failure != null) {
                                        warning(member.id(), local, null)
                                                .addKeyValue("error", ErrorText.of(failure))
                                                .log("failed hash kv request");
                                    } else if (verbose && !(hash instanceof KvHash.Value)) {
                                        warning(member.id(), local, null)
                                                .log(
                                                        hash instanceof KvHash.Compacted
                                                                ? "cannot fetch hash from remote peer; local member is behind"
                                                                : "cannot fetch hash from slow remote peer");
                                    }
                                }))
                .thenApply(remote -> {
                    // As in etcd, a response is taken to be for the requested revision, whichever it names.
                    var all = new HashMap<>(Map.of(own.id(), local));
                    remote.byMember()
                            .forEach((id, hash) -> all.put(
                                    id,
                                    new KvHash.Value(
                                            hash.hash(),
                                            hash.compactRevision(),
                                            local.hashRevision(),
                                            hash.currentRevision())));
                    return new HashComparison(all);
                });
    }

    private LoggingEventBuilder warning(long id, KvHash.Value local, KvHash.@Nullable Value remote) {
        var line = log.atWarn()
                .addKeyValue("local-member-id", hex(own.id()))
                .addKeyValue("local-member-revision", local.hashRevision())
                .addKeyValue("local-member-compact-revision", local.compactRevision())
                .addKeyValue("local-member-hash", Integer.toUnsignedLong(local.hash()))
                .addKeyValue("remote-peer-id", hex(id));
        if (remote != null) {
            line = line.addKeyValue("remote-peer-revision", remote.currentRevision())
                    .addKeyValue("remote-peer-compact-revision", remote.compactRevision())
                    .addKeyValue("remote-peer-hash", Integer.toUnsignedLong(remote.hash()));
        }
        return line;
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
