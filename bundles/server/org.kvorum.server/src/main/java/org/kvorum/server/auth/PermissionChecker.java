// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.auth;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.watch.WatchAccess;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.TxnRequest;

/**
 * Compares requests with the permissions of their callers. Every check returns the reason to reject the caller, or
 * {@code null}. Thread-safe.
 */
public record PermissionChecker(AuthView auth, LeaseView lessor) implements WatchAccess {
    /** Checks a request that arrives: its method, and its keys. */
    public @Nullable ErrorCode check(AdmissionRequest request, Caller caller) {
        var access = request.method().access();
        if (!auth.isEnabled() || access == MethodAccess.EVERYBODY) {
            return null;
        }
        var refusal = auth.checkLogin(caller);
        if (refusal == null && access == MethodAccess.ROOT) {
            return auth.checkRoot(caller);
        }
        // Unlike in etcd, a transaction without keys needs a user too, because it may reach the log.
        if (refusal == null
                && (access == MethodAccess.USERS || request.touches().isEmpty())) {
            refusal = auth.checkUser(caller);
        }
        if (refusal == null) {
            refusal = check(request.touches(), caller);
        }
        return refusal == null && isDisputed(request, caller) ? ErrorCode.PERMISSION_DENIED : refusal;
    }

    private boolean isDisputed(AdmissionRequest request, Caller caller) {
        if (request.command() instanceof TxnRequest txn && !txn.isReadOnly()) {
            for (var touch : request.touches()) {
                if (touch.keys().isEmpty()
                        && auth.isDisputed(caller, touch.keys(), touch.kind() != KeyAccess.Kind.READ)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Checks a command when it is applied, with the user and the auth revision from the log entry. Every member, also
     * an etcd, must decide alike.
     */
    public @Nullable ErrorCode checkAtApply(Command command, Caller caller) {
        boolean login = command instanceof AuthCommand.Authenticate;
        return command instanceof AuthCommand && !login ? auth.checkRoot(caller) : check(command.touches(), caller);
    }

    /** Checks the key accesses. */
    public @Nullable ErrorCode check(List<KeyAccess> touches, Caller caller) {
        Set<KeyAccess> leases = null;
        for (var touch : touches) {
            ErrorCode refusal = null;
            if (touch.lease() == 0) {
                refusal = check(touch.kind(), touch.keys(), caller);
            } else if (auth.checkRoot(caller) != null) {
                // A transaction may name the same lease in many puts.
                leases = leases == null ? new HashSet<>() : leases;
                refusal = leases.add(touch) ? checkLease(touch, caller) : null;
            }
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Checks one key in each granted range, so the number of the lease's keys hardly matters. */
    private @Nullable ErrorCode checkLease(KeyAccess touch, Caller caller) {
        var key = lessor.firstKey(touch.lease(), Bytes.EMPTY);
        while (key != null) {
            var refusal = check(touch.kind(), KeyRange.single(key), caller);
            if (refusal != null) {
                return refusal;
            }
            var next = auth.nextToCheck(caller, key, touch.kind() != KeyAccess.Kind.READ);
            key = next == null ? null : lessor.firstKey(touch.lease(), next);
        }
        return null;
    }

    /** Checks that the caller may read all these keys. */
    public @Nullable ErrorCode checkReads(List<Bytes> keys, Caller caller) {
        if (auth.checkRoot(caller) == null) {
            return null;
        }
        for (var key : keys) {
            var refusal = auth.checkRead(caller, KeyRange.single(key));
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable ErrorCode check(KeyAccess.Kind kind, KeyRange keys, Caller caller) {
        return kind == KeyAccess.Kind.READ ? auth.checkRead(caller, keys) : auth.checkWrite(caller, keys);
    }

    /**
     * Identifies a user again, if users or roles have changed since. A token that has its own auth revision stays
     * outdated.
     */
    public Caller renewed(Caller caller) {
        long revision = auth.revision();
        if (caller.kind() != Caller.Kind.USER || revision <= caller.authRevision()) {
            return caller;
        }
        return (caller.token().isEmpty()
                        ? Caller.user(caller.username(), revision, "")
                        : auth.identify(caller.token(), ""))
                .in(caller.call());
    }

    @Override
    public String refusal(Caller caller, KeyRange keys) {
        var refusal = auth.checkRead(caller, keys);
        return refusal == null ? "" : watchRefusal(RpcException.of(refusal));
    }

    /** A watch outlasts the expiry of its token and the changes of other users, but not a logout or a new password. */
    @Override
    public boolean hasLoginEnded(Caller caller) {
        return !caller.token().isEmpty() && (auth.hasLoggedOut(caller) || auth.checkLogin(caller) != null);
    }

    /** Returns an error as etcd's clients expect it in the response to a watch. */
    public static String watchRefusal(RpcException error) {
        return "rpc error: code = " + error.code().label() + " desc = " + error.text();
    }
}
