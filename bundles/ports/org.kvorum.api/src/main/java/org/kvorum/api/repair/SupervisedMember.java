// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.repair;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.transport.PeerClient;
import org.osgi.annotation.versioning.ProviderType;

/** A running member, with the means that its repair needs and clients do not have. Thread-safe; nothing blocks. */
@ProviderType
public interface SupervisedMember {
    /** Returns the member. */
    Member member();

    /** Returns the loop for the repair. Its tasks may block. It is closed with the member. */
    EventLoop loop();

    /** Returns the client for the ports of the other members. */
    PeerClient peers();

    /** Returns whether the connection to a member works. */
    boolean isConnected(long id);

    /** Returns the members that have left to be replaced, and whose address no member has yet. */
    List<MemberInfo> vacancies();

    /** Returns how fast the member writes and applies entries. */
    Pace pace();

    /** Returns the damage that the member has found. */
    Optional<Damage> damage();

    /** Declares the store damaged, because it differs from that of the majority. The member then serves no data. */
    void differs(String finding);

    /** Proposes to make this learner a voter; completes when that is applied here. */
    CompletableFuture<?> promote();

    /** Stops the member with a {@link RestartException}. */
    void restart(Damage damage);
}
