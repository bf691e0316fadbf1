// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The hint files ({@code *.hint}) of a member, which let startup skip reading all values. Hint files are optional, and
 * not trusted: the reader must verify that a hint matches the state of the store, and otherwise reads the store.
 * Thread-safe; the methods block.
 */
@ProviderType
public interface Hints {

    /** Reads and writes no hints, as the default methods do. */
    Hints NONE = new Hints() {};

    /** Returns the same hints for a store that must be read in full: they are written, but never found. */
    default Hints unread() {
        return this;
    }

    /**
     * Returns whether a new hint is worth its cost. Does not block.
     *
     * @param unhintedBytes how much of the store startup would have to read now
     */
    default boolean isDue(long unhintedBytes) {
        return false;
    }

    /**
     * Passes the blocks of a hint to the receiver, each after its check.
     *
     * @return the checksum of the whole hint; empty if there is no such hint
     * @throws IOException if it is corrupt, or cannot be read
     */
    default OptionalInt read(String name, Consumer<Bytes> receiver) throws IOException {
        return OptionalInt.empty();
    }

    /** Begins a hint, after {@link #isDue} was true. Only one unfinished hint of a name may be open. */
    default Draft create(String name) throws IOException {
        throw new IllegalStateException("hints are disabled");
    }

    /** Deletes a hint, if it exists. */
    default void delete(String name) throws IOException {}

    /** Deletes all hints, and keeps no new ones. So the next start reads and checks the whole store. */
    default void discard() throws IOException {}

    /** A hint that is being written. Closing it before {@link #finish} deletes it. Not thread-safe. */
    @ProviderType
    interface Draft extends Closeable {

        /** Appends a block; nothing happens if it is empty. */
        void add(Bytes block) throws IOException;

        /** Replaces the hint of this name durably, and returns the checksum of the new one. */
        int finish() throws IOException;
    }
}
