// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Position;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A member that cannot run, because it has no data or damaged data. Only its port for peers is open. It takes no part
 * in the consensus. Call its methods on its loop; stages may complete on any thread.
 */
@ProviderType
public interface IdleMember {
    /** Returns the loop for the repair. Its tasks may block. It is closed when the member ends. */
    EventLoop loop();

    /** Returns the client for the ports of the other members. */
    PeerClient peers();

    /** Returns the damage; empty if the member has no data. */
    Optional<Damage> damage();

    /** Returns the id in the member's log; 0 unless only its store is damaged. */
    long memberId();

    /** Returns the members that have tried to connect to this one since the last call. */
    List<PeerCall> takeCalls();

    /**
     * Finds the founders by the discovery mode; call it at most once. Fails with an explanation if they cannot be
     * found, or if this member is not among them.
     */
    CompletionStage<InitialCluster> founders();

    /** Proposes, through another member, to remove an id that this member has had. It leaves a vacancy. */
    CompletionStage<Void> proposeVacancy(MemberInfo through, long clusterId, long oldId);

    /** Proposes, through another member, to add a learner. */
    CompletionStage<Void> proposeLearner(MemberInfo through, long clusterId, MemberInfo learner);

    /** Proposes, through another member, to record that this member has started under an id. */
    CompletionStage<Void> proposeStart(MemberInfo through, long clusterId, long id);

    /**
     * Gets the database of a member of Kvorum, sets the damaged store aside, and lets the log continue from that
     * database. Waits for some seconds; a transfer that takes longer goes on, and a later call finds its result.
     *
     * @return the folder with the damaged store; empty or failed if the database has not arrived yet
     */
    CompletionStage<Optional<Path>> fetchStore(MemberInfo source);

    /**
     * Moves the store, or all data, to a folder for damaged files, and deletes the oldest ones there. Blocks.
     *
     * @return the folder
     */
    Path setAside(Damage.Part part) throws IOException;

    /**
     * Returns whether the target of {@code --backup-to} has a timeline. Blocks.
     *
     * @throws IOException if that cannot be found out, or the member ends meanwhile
     */
    boolean hasBackup() throws IOException;

    /**
     * Gives this empty member the last state in the backup, as the only member of a cluster with a random id. The other
     * founders get vacancies. After a failure or a crash, the member is empty or has all of this. Blocks.
     *
     * @return the position that was restored; the revisions go on far above it
     * @throws IOException if the backup cannot be read, or the member ends meanwhile
     */
    Position restoreBackup(InitialCluster founders, BackupRepository.Progress progress) throws IOException;
}
