// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A store of immutable objects, each of which is written atomically. A name has up to three parts with {@code /}
 * between them; a part has at most 210 letters, digits and {@code . _ -}, and does not begin with a dot.
 *
 * <p>Thread-safe. Calls block, but fail when the server makes no progress for a minute. After a failure, a change may
 * still happen, also later. Messages of exceptions name the location and the reason, and no secret.
 */
@ConsumerType
public interface ObjectStore extends AutoCloseable {
    /**
     * Writes a new object. It is durable and listed when this returns, and no part of it is visible before it is
     * complete. Needs a bounded amount of memory for any size. Kvorum never uses a name for two different contents.
     *
     * @param content called once. If it throws, no object is created
     */
    void put(String name, Content content) throws IOException;

    /**
     * Opens an object for reading; the caller closes the stream.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such object
     */
    InputStream get(String name) throws IOException;

    /**
     * Lists the objects directly in a directory, in the order of their names; empty if the directory has none. An
     * unreachable location is an error, not an empty directory.
     *
     * @param directory the beginning of the names, without the last {@code /}
     * @param after only objects whose last part is greater than this string; empty for all
     * @param countMax the length of the result, unless there are fewer objects; at most 1000
     */
    List<StoredObject> list(String directory, String after, int countMax) throws IOException;

    /**
     * Returns the last parts of the directories directly in a directory, in any order. A directory without objects may
     * be among them.
     *
     * @param parent as for {@link #list}; empty for the location itself
     * @throws java.nio.file.NoSuchFileException if the location itself does not exist, although a put would create it.
     *     It may be a file system that is not mounted yet, so it must not look empty
     */
    List<String> directories(String parent) throws IOException;

    /**
     * Deletes an object; nothing happens if it is missing.
     *
     * @throws java.nio.file.AccessDeniedException if that is not allowed
     */
    void delete(String name) throws IOException;

    /** Makes running and later calls fail soon, where that is possible. Never blocks; idempotent. */
    @Override
    void close();

    /** The bytes of a new object. */
    @ProviderType
    @FunctionalInterface
    interface Content {
        /** Writes all bytes to the stream, and does not close it. */
        void writeTo(OutputStream out) throws IOException;
    }
}
