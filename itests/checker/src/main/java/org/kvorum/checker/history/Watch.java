// SPDX-License-Identifier: Apache-2.0
package org.kvorum.checker.history;

import java.util.List;

/**
 * A watch with all its messages, in the order of their arrival. If a client resumes after a broken stream, that is a
 * new watch with the next start revision.
 *
 * @param startRevision the requested revision; 0 for everything after the creation
 */
public record Watch(
        int id,
        int client,
        KeyRange range,
        long startRevision,
        boolean prevKv,
        boolean noPut,
        boolean noDelete,
        List<WatchMessage> messages) {
    /** Takes a copy. */
    public Watch {
        messages = List.copyOf(messages);
    }

    /** Returns whether the watch has requested such events. */
    public boolean wants(WatchEvent event) {
        return range.contains(event.kv().key()) && !(event.delete() ? noDelete : noPut);
    }

    /** Returns the first revision that the watch must deliver, or 0 if it is unknown. */
    public long firstRevision() {
        if (startRevision > 0) {
            return startRevision;
        }
        for (WatchMessage message : messages) {
            if (message.kind() == WatchMessage.Kind.CREATED) {
                return message.revision() + 1;
            }
        }
        return 0;
    }

    /** Returns the same watch with other messages. */
    public Watch withMessages(List<WatchMessage> others) {
        return new Watch(id, client, range, startRevision, prevKv, noPut, noDelete, others);
    }
}
