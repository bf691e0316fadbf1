// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

/**
 * The memory limits of a hub, independent of its streams.
 *
 * @param feedChangesMax how many revisions may wait to be processed
 * @param feedBytesMax the maximum size of these revisions
 * @param recentChangesMax how many revisions are kept for streams that were slow for a short time
 * @param recentBytesMax the maximum size of these revisions
 * @param roundBytesMax the size of the messages that one round builds in memory, which its watchers share
 */
record HubLimits(int feedChangesMax, long feedBytesMax, int recentChangesMax, long recentBytesMax, long roundBytesMax) {
    /** Returns the limits of a hub that may use this much memory. */
    static HubLimits of(long bytes) {
        return new HubLimits(8192, bytes / 3 * 2, 4096, bytes / 3, bytes);
    }
}
