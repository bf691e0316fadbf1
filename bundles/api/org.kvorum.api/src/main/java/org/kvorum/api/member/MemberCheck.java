// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Futures;

/**
 * A health check of a member, as in etcd's {@code /livez} and {@code /readyz}. Every health report uses these checks,
 * so that all reports agree. They call the member directly, without the checks for client requests, so they also work
 * on a learner.
 */
public enum MemberCheck {
    /** The cluster has no corruption alarm, and the member has found no corruption in its data. */
    DATA_CORRUPTION("data_corruption"),
    /** The member can read what it has applied, and has no {@link KvorumMember#livenessFault}. */
    SERIALIZABLE_READ("serializable_read"),
    /** The member can read linearizably. */
    LINEARIZABLE_READ("linearizable_read"),
    /** The member is a voter. */
    NON_LEARNER("non_learner");

    private final String id;

    MemberCheck(String id) {
        this.id = id;
    }

    /** Returns the checks of {@code /livez}. If one fails, a restart may help. */
    public static List<MemberCheck> live() {
        return List.of(SERIALIZABLE_READ);
    }

    /** Returns the checks of {@code /readyz}. If one fails, clients should use another member. */
    public static List<MemberCheck> ready() {
        return List.of(DATA_CORRUPTION, SERIALIZABLE_READ, LINEARIZABLE_READ, NON_LEARNER);
    }

    /** Returns etcd's name of the check. */
    public String id() {
        return id;
    }

    /**
     * Runs the check. Completes with etcd's error message, or with empty if the member is healthy. Never fails.
     * Dependent stages must not block.
     */
    public CompletableFuture<Optional<String>> run(KvorumMember member) {
        var fault = fault(member);
        if (fault.isPresent()) {
            return CompletableFuture.completedFuture(fault.map(MemberFault::reason));
        }
        return switch (this) {
            case DATA_CORRUPTION ->
                respond(!member.maintenance().alarms(AlarmRequest.CORRUPT).isEmpty(), "alarm activated: CORRUPT");
            case SERIALIZABLE_READ -> read(member, true);
            case LINEARIZABLE_READ -> read(member, false);
            case NON_LEARNER -> respond(member.status().learner(), "not supported for learner");
        };
    }

    private Optional<MemberFault> fault(KvorumMember member) {
        return switch (this) {
            case DATA_CORRUPTION -> member.fault().filter(MemberFault::corrupt);
            case SERIALIZABLE_READ -> member.livenessFault();
            case LINEARIZABLE_READ -> member.fault();
            case NON_LEARNER -> Optional.empty();
        };
    }

    private static CompletableFuture<Optional<String>> read(KvorumMember member, boolean serializable) {
        // a key that rarely exists: only the look-up matters
        var request =
                new RangeRequest(Bytes.of((byte) 0), Bytes.EMPTY, 1, 0, 0, 0, serializable, true, false, 0, 0, 0, 0);
        return member.keys()
                .range(request, Caller.process())
                .handle((result, failure) -> failure != null
                        ? Optional.of(text(Futures.unwrap(failure)))
                        : result instanceof RangeResult.Rows ? Optional.empty() : Optional.of(result.toString()));
    }

    private static String text(Throwable failure) {
        if (failure instanceof RequestException refused) {
            return refused.error().text();
        }
        var message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }

    private static CompletableFuture<Optional<String>> respond(boolean wrong, String what) {
        return CompletableFuture.completedFuture(wrong ? Optional.of(what) : Optional.empty());
    }
}
