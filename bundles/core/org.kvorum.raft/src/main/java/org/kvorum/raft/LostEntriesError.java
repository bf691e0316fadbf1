// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** The leader knows that this member has acknowledged entries which its log lacks. The member must stop. */
public final class LostEntriesError extends AssertionError {
    private static final long serialVersionUID = 1;

    LostEntriesError(String message) {
        super(message);
    }
}
