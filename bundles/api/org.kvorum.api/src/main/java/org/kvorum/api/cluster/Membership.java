// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Replacement;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.LegacyRequest;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The members of the cluster, as applied so far. {@link #validate} and the {@code apply} methods are called on the
 * apply loop and write to the backend; the other methods are thread-safe.
 */
@ProviderType
public interface Membership {
    /** Returns the members, by ascending id (unsigned). */
    List<MemberInfo> members();

    /** Returns a member. */
    Optional<MemberInfo> member(long id);

    /** Returns the members as voters and learners for the consensus. */
    default ConfState confState() {
        var voters = new ArrayList<Long>();
        var learners = new ArrayList<Long>();
        members().forEach(member -> (member.learner() ? learners : voters).add(member.id()));
        return ConfState.of(voters, learners);
    }

    /** Returns whether the member with this id was removed; a removed id is never used again. */
    boolean isRemoved(long id);

    /** Returns how much of the heap the members and the removed ids need. Thread-safe and fast. */
    long heapBytes();

    /**
     * Returns the members that have left by a {@link MembershipFactory#pendingReplacement}, and whose address no member
     * has.
     */
    List<MemberInfo> pendingReplacements();

    /** Returns the marks of the members and pending replacements that a repair has added, by their IDs. */
    Map<Long, Replacement> replacements();

    /** Returns the IDs that a {@link MembershipFactory#forcedRemoval} has removed. */
    Set<Long> forcedOut();

    /** Returns the cluster version as in {@code 3.7.0}, empty while undecided. */
    String clusterVersion();

    /** Returns the target of a running downgrade job, empty if there is none. */
    String downgradeTarget();

    /** Reads the members again from the backend. Called on the apply loop after the backend's store was replaced. */
    void restore();

    /** Returns the members in the JSON form that snapshots carry for members up to etcd 3.6. */
    Bytes legacyStore();

    /**
     * Restores the members from the JSON form of a snapshot. The database of a member up to etcd 3.5 may be outdated
     * there. Changes nothing from cluster version 3.6 on. Called on the apply loop.
     *
     * @param legacyStore the JSON from the snapshot, may be empty
     * @throws IllegalArgumentException if it is malformed
     */
    void restoreLegacy(Bytes legacyStore);

    /**
     * Corrects the members, and a missing cluster version, from the snapshot file and the log, which etcd up to 3.5
     * trusts instead of its database. Called before entries are applied.
     *
     * @param legacyStore the JSON from the snapshot before the entries; empty at the start of the log
     * @param applied the entries after it that the backend contains, or at least those that change members or the
     *     version
     * @throws IllegalArgumentException if the JSON is malformed
     */
    void recoverLegacy(Bytes legacyStore, List<Entry> applied);

    /**
     * Returns the path of a key, user or role in the JSON form of a snapshot; empty if it has only the members and the
     * version.
     *
     * @param legacyStore may be empty
     * @throws IllegalArgumentException if it is malformed
     */
    Optional<String> legacyKey(Bytes legacyStore);

    /** Returns the reason to reject the change, or empty if it is valid. */
    Optional<ErrorCode> validate(ConfChange change);

    /** Applies a change that {@link #validate} accepted. */
    void apply(ConfChange change);

    /** Applies a published name and client URLs. */
    void apply(ClusterMemberAttrSet attributes);

    /** Applies a cluster version. */
    void apply(ClusterVersionSet version);

    /** Applies the start or the end of a downgrade job. */
    void apply(DowngradeInfoSet downgrade);

    /**
     * Applies a request in the form of etcd 3.5, if it sets a member's attributes or the cluster version; ignores all
     * others.
     */
    void apply(LegacyRequest request);
}
