// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.client.Get;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * Decides whom a contender in a {@link LockQueue} waits for. The keys of readers and writers are those of Go's
 * {@code recipe.RWMutex}.
 *
 * @param directory what precedes the lease ID in the key, below the name of the queue
 * @param permits it is the contender's turn when fewer than this many rivals are before it
 */
public record QueueRule(String directory, int permits) {
    /** Waits for all earlier contenders. */
    public static final QueueRule EXCLUSIVE = new QueueRule("", 1);

    /** Waits for all earlier contenders. */
    public static final QueueRule WRITE = new QueueRule("write/", 1);

    /** Waits for all earlier contenders that are no readers. */
    public static final QueueRule READ = new QueueRule("read/", 1);

    /** Returns the key of a lease in a queue: its id as Go prints it in hexadecimal, signed and without padding. */
    Bytes key(Bytes name, long lease) {
        return ownKeys(name).key().concat(Bytes.utf8(Long.toString(lease, 16)));
    }

    private KeyRange ownKeys(Bytes name) {
        return KeyRange.prefix(LockQueue.keys(name).key().concat(Bytes.utf8(directory)));
    }

    /** Returns the reads of the oldest or the newest rivals, as many as can matter. */
    List<Get> rivals(Bytes name, Get.Order order) {
        var all = LockQueue.keys(name);
        var own = ownKeys(name);
        var ranges = directory.equals(READ.directory)
                ? Stream.of(new KeyRange(all.key(), own.key()), new KeyRange(own.rangeEnd(), all.rangeEnd()))
                : Stream.of(all);
        return ranges.map(keys ->
                        Get.of(keys).sorted(Get.SortBy.CREATE_REVISION, order).limit(permits))
                .toList();
    }
}
