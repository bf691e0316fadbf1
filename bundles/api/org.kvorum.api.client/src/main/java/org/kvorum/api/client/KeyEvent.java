// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.Optional;

/**
 * A change of a key.
 *
 * @param kind the kind of change
 * @param entry the entry after it; for a deleted key, only the key and the revision that deleted it
 * @param previous the entry before it, if requested and existing
 */
public record KeyEvent(Kind kind, KvEntry entry, Optional<KvEntry> previous) {
    /** The kind of a change. */
    public enum Kind {
        PUT,
        DELETE
    }

    /** Returns whether the key was deleted. */
    public boolean isDelete() {
        return kind == Kind.DELETE;
    }

    /** Returns whether the key did not exist before. */
    public boolean isCreate() {
        return kind == Kind.PUT && entry.version() == 1;
    }

    /** Returns the key as UTF-8 text. */
    public String keyText() {
        return entry.keyText();
    }
}
