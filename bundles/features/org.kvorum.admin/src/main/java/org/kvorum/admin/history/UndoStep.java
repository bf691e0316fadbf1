// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.util.Locale;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RequestOp;

/**
 * The part of an undo for one key.
 *
 * @param difference from the old state to the current one
 * @param lease the lease of the key that is written; 0 for none
 */
public record UndoStep(Action action, Difference difference, long lease) {
    /** The kinds of steps. */
    public enum Action {
        /** Writes a key that was deleted. */
        RESTORE,
        /** Writes the old value over the current one. */
        REVERT,
        /** Deletes a key that was created later. */
        DELETE,
        /** Leaves a key as it is, because its lease is gone. */
        SKIP,
        /** Leaves a key as it is, because it may have changed after {@code --unchanged-since}. */
        CONFLICT;

        /** Returns the name of the action, for an operator. */
        public String words() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The outcomes of a step. */
    public enum Outcome {
        /** The key is as it was. */
        DONE(""),
        /** Its lease has ended since it was shown. */
        LEASE_ENDED("its lease expired during the undo"),
        /** Another client has changed it since it was shown. */
        CONFLICT("it was modified concurrently"),
        /** The server rejects a request of its size. */
        TOO_LARGE("too large for the member's --max-request-bytes"),
        /** The user may not write it with its lease. */
        DENIED("permission denied, for it or for another key of its lease");

        private final String reason;

        Outcome(String reason) {
            this.reason = reason;
        }

        /** Returns why the key was not written, for humans. */
        public String reason() {
            return reason;
        }
    }

    /** Returns whether the step puts or deletes its key. */
    public boolean writes() {
        return action != Action.SKIP && action != Action.CONFLICT;
    }

    /** Returns the key. */
    public ByteString key() {
        return difference.key();
    }

    /** Returns the revision of the last change of the key as it was shown; 0 if it did not exist. */
    long shownRevision() {
        var current = difference.second();
        return current == null ? 0 : current.getModRevision();
    }

    /** Returns whether the old pair had a lease that is gone. */
    public boolean lostLease() {
        var old = difference.first();
        return old != null && old.getLease() != lease;
    }

    /** Returns the condition that the key is still as it was shown. */
    Compare guard() {
        return Compare.newBuilder()
                .setKey(key())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(shownRevision())
                .build();
    }

    /** Returns the write. */
    RequestOp write() {
        var old = difference.first();
        var op = RequestOp.newBuilder();
        return old == null
                ? op.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key()))
                        .build()
                : op.setRequestPut(PutRequest.newBuilder()
                                .setKey(key())
                                .setValue(old.getValue())
                                .setLease(lease))
                        .build();
    }
}
