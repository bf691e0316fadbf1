// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.tls.TestCertificates;

/** A cluster on this machine with members of both kinds. */
final class MixedCluster implements AutoCloseable {
    private final Path directory;
    private final String peerScheme;
    private final Function<Kind, List<String>> extraFlags;
    private final List<MixedMember> members = new CopyOnWriteArrayList<>();
    private int named;

    private MixedCluster(Path directory, String peerScheme, Function<Kind, List<String>> extraFlags) {
        this.directory = directory;
        this.peerScheme = peerScheme;
        this.extraFlags = extraFlags;
    }

    /**
     * Returns flags for a test whose requests must not meet an election, even if a busy machine delays a member. A
     * longer timeout would further raise the minimum TTL of leases, which is three seconds with this one.
     */
    static List<String> stableLeader() {
        return List.of("--election-timeout=2000");
    }

    /** Starts a new cluster with these members, and waits until all serve clients. */
    static MixedCluster found(Path directory, List<Kind> kinds) {
        return found(directory, kinds, kind -> List.of());
    }

    /**
     * Starts a new cluster with these members, and waits until all serve clients.
     *
     * @param extraFlags additional flags for the members of a kind
     */
    static MixedCluster found(Path directory, List<Kind> kinds, Function<Kind, List<String>> extraFlags) {
        return found(new MixedCluster(directory, "http", extraFlags), kinds);
    }

    /** Like {@link #found}, with TLS between the members. Each one must show a certificate of the same authority. */
    static MixedCluster foundWithTls(Path directory, List<Kind> kinds, Function<Kind, List<String>> extraFlags) {
        var authority = TestCertificates.authority(directory, "authority");
        var own = authority.issue("member", "127.0.0.1");
        var flags = List.of(
                "--peer-cert-file=" + own.certificateFile(),
                "--peer-key-file=" + own.keyFile(),
                "--peer-trusted-ca-file=" + authority.file(),
                "--peer-client-cert-auth");
        return found(
                new MixedCluster(
                        directory,
                        "https",
                        kind -> Stream.concat(flags.stream(), extraFlags.apply(kind).stream())
                                .toList()),
                kinds);
    }

    private static MixedCluster found(MixedCluster cluster, List<Kind> kinds) {
        kinds.forEach(cluster::next);
        try {
            cluster.members.forEach(member -> cluster.spawn(member, "new"));
            cluster.members.forEach(MixedMember::awaitReady);
        } catch (AssertionError | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private MixedMember next(Kind kind) {
        named++;
        var member = new MixedMember((kind == Kind.KVORUM ? "k" : "e") + named, kind, directory, peerScheme);
        members.add(member);
        return member;
    }

    private void spawn(MixedMember member, String state) {
        member.spawn(initialCluster(), state, extraFlags.apply(member.kind()));
    }

    private String initialCluster() {
        return members.stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
    }

    /** Adds a member that stays a learner, starts it, and waits until it serves clients. */
    MixedMember joinAsLearner(Kind kind) {
        var asked = leader();
        var member = next(kind);
        startLearner(asked, member);
        member.awaitReady();
        return member;
    }

    /** Returns the id of the learner. */
    private long startLearner(MixedMember asked, MixedMember member) {
        long id = Waiting.until(
                "a learner is added", () -> asked.admin().addMember(member.peerUrl(), true), added -> true);
        spawn(member, "existing");
        return id;
    }

    /** Adds a learner, starts it, waits until it has caught up, and promotes it. */
    MixedMember join(Kind kind) throws Exception {
        var asked = leader();
        var member = next(kind);
        long id = startLearner(asked, member);
        Waiting.until(
                member + " is promoted",
                () -> {
                    assertThat(member.isAlive()).as(() -> member.log()).isTrue();
                    leader().admin().promoteMember(id);
                    return true;
                },
                promoted -> promoted);
        member.awaitReady();
        awaitCaughtUp(member);
        return member;
    }

    /**
     * Starts the other program on the data directory of a stopped member, with the same flags, and waits until it has
     * caught up.
     */
    void replaceProgram(MixedMember member, Kind by) throws Exception {
        member.become(by);
        spawn(member, "new");
        member.awaitReady();
        awaitCaughtUp(member);
    }

    /** Removes a member and waits until its process has ended, as removed members do. */
    void leave(MixedMember member) throws Exception {
        long id = member.id();
        var asked = members.stream()
                .filter(other -> other != member && other.isAlive())
                .findFirst()
                .orElseThrow();
        Waiting.until(
                member + " is removed",
                () -> {
                    if (asked.admin().members().stream().anyMatch(listed -> listed.id() == id)) {
                        asked.admin().removeMember(id);
                    }
                    return true;
                },
                removed -> removed);
        members.remove(member);
        member.awaitEnd();
        member.close();
    }

    List<MixedMember> members() {
        return List.copyOf(members);
    }

    /** Returns the members that are running and serve clients. */
    List<MixedMember> alive() {
        return members.stream().filter(MixedMember::isReady).toList();
    }

    /** Returns the first member of the kind. */
    MixedMember first(Kind kind) {
        return members.stream()
                .filter(member -> member.kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until all running members know the same leader, and returns it. */
    MixedMember leader() {
        return Waiting.until("all members know one leader", this::agreedLeader, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<MixedMember> agreedLeader() throws IOException, InterruptedException {
        var byId = new TreeMap<Long, MixedMember>();
        var leaders = new TreeSet<Long>();
        for (var member : members) {
            if (member.isAlive()) {
                var status = member.admin().status();
                byId.put(status.id(), member);
                leaders.add(status.leader());
            }
        }
        return leaders.size() == 1 ? Optional.ofNullable(byId.get(leaders.first())) : Optional.empty();
    }

    /** Makes the member the leader. */
    void lead(MixedMember member) {
        long id = member.id();
        Waiting.until(
                member + " leads",
                () -> {
                    var leader = leader();
                    if (leader != member) {
                        leader.admin().moveLeader(id);
                    }
                    return leader();
                },
                leader -> leader == member);
    }

    /** Waits until the member has applied the leader's current index. */
    void awaitCaughtUp(MixedMember member) throws Exception {
        long index = leader().admin().status().appliedIndex();
        Waiting.until(
                member + " has applied " + index, member.admin()::status, status -> index <= status.appliedIndex());
    }

    /** Checks that all members have the same keys, including compacted ones, and returns their revision. */
    long checkEqual() throws Exception {
        for (var member : members) {
            awaitCaughtUp(member);
        }
        long revision = leader().admin().status().revision();
        // Members compact at different times; the hash includes the compact revision.
        Waiting.until(
                "all members have the same hash at revision " + revision,
                () -> {
                    var hashes = new TreeMap<String, Admin.Hash>();
                    for (var member : members) {
                        hashes.put(member.name(), member.admin().hash(revision));
                    }
                    return hashes;
                },
                hashes -> hashes.values().stream().distinct().count() == 1);
        return revision;
    }

    /** Waits until all members report this cluster version. */
    void awaitClusterVersion(String release) {
        for (var member : members) {
            Waiting.until(
                    member + " says that the cluster is at " + release,
                    member.admin()::versions,
                    versions -> versions.cluster().startsWith(release + "."));
        }
    }

    @Override
    public void close() {
        members.forEach(MixedMember::close);
    }
}
