// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.checker.history.Request;

/**
 * Checks that every request of a user was allowed or refused according to the users and roles at that time. The members
 * reveal them for each auth revision; all members must agree.
 */
final class Authorization {
    private final World world;
    private final Map<Long, Rights> rights = new HashMap<>();
    /**
     * The auth revisions at which authentication was disabled, and those at which it was enabled. A revision can be in
     * both sets.
     */
    private final Set<Long> disabledAt = new HashSet<>();

    private final Set<Long> enabledAt = new HashSet<>();
    private final Map<String, State> seen = new HashMap<>();
    private long newest = 1;

    private record State(int incarnation, long revision, boolean enabled) {}

    /** Whether authentication was enabled at an auth revision. */
    record Mode(long revision, boolean enabled) {}

    /**
     * A request before its response.
     *
     * @param revision the oldest auth revision that may apply to it
     */
    record Sent(Caller caller, Request request, long revision) {}

    Authorization(World world) {
        this.world = world;
    }

    /** Looks at the users and roles of a member. Must be called after each step. */
    void observe(Machine machine, KvorumMember member) {
        machine.takeAuthModes().forEach(mode -> (mode.enabled() ? enabledAt : disabledAt).add(mode.revision()));
        var auth = member.users().auth();
        var state = new State(machine.incarnation(), auth.revision(), auth.isEnabled());
        if (state.equals(seen.put(machine.name(), state))) {
            return;
        }
        newest = Math.max(newest, state.revision());
        (state.enabled() ? enabledAt : disabledAt).add(state.revision());
        var now = Rights.of(auth);
        var before = rights.putIfAbsent(state.revision(), now);
        if (before != null && !before.equals(now)) {
            world.violation(
                    "authorization",
                    machine.name() + " has " + now + " at auth revision " + state.revision() + ", another member had "
                            + before);
        }
    }

    /**
     * Remembers a request that is being sent to the member. It sees all users and roles that any member has, or if it
     * is serializable, those of this member.
     */
    Sent send(KvorumMember member, Caller caller, Request request) {
        return new Sent(
                caller, request, isSerializable(request) ? member.users().auth().revision() : newest);
    }

    static boolean isSerializable(Request request) {
        return request instanceof Request.Range range
                ? range.serializable()
                : request instanceof Request.Txn txn
                        && Stream.concat(txn.success().stream(), txn.failure().stream())
                                .allMatch(Authorization::isSerializable);
    }

    private static boolean isReadOnly(Request request) {
        return request instanceof Request.Txn txn
                ? Stream.concat(txn.success().stream(), txn.failure().stream()).allMatch(Authorization::isReadOnly)
                : request instanceof Request.Range;
    }

    /**
     * Checks the response to a request.
     *
     * @param refusal the error; {@code null} if the request was executed
     */
    void check(Sent sent, @Nullable ErrorCode refusal) {
        if (sent.caller().kind() == Caller.Kind.PROCESS) {
            return;
        }
        boolean changed = sent.revision() < newest || sent.caller().authRevision() < newest;
        var problem = refusal == null
                ? isPossible(sent, true) ? "" : "was executed without permission"
                : switch (refusal) {
                    case PERMISSION_DENIED -> isPossible(sent, false) ? "" : "was refused in spite of a permission";
                    // Only a write carries the auth revision of its arrival. A read is checked when it runs.
                    case AUTH_OLD_REVISION ->
                        changed && !isReadOnly(sent.request()) ? "" : "was refused with " + refusal;
                    case USER_EMPTY -> changed ? "" : "was refused with " + refusal;
                    default -> "";
                };
        if (!problem.isEmpty()) {
            world.violation(
                    "authorization",
                    sent.request() + " of " + sent.caller() + " " + problem + " between auth revisions "
                            + sent.revision() + " and " + newest + ": " + rights.get(newest));
        }
    }

    /**
     * Checks that a request that continues, such as a watch, was still allowed at some time since the auth revision.
     */
    void checkStill(@Nullable Sent sent, long revision) {
        if (sent != null) {
            check(new Sent(sent.caller(), sent.request(), Math.max(sent.revision(), revision)), null);
        }
    }

    /** Returns whether the request could be allowed, or refused, at one of the revisions since it was sent. */
    private boolean isPossible(Sent sent, boolean allowed) {
        for (long revision = sent.revision(); revision <= newest; revision++) {
            var then = rights.get(revision);
            if (then == null
                    || (allowed && disabledAt.contains(revision))
                    || (enabledAt.contains(revision)
                            && then.allow(sent.caller().username(), sent.request(), !allowed) == allowed)) {
                return true;
            }
        }
        return false;
    }
}
