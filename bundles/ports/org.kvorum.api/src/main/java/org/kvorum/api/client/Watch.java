// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.kvorum.api.client.listener.WatchListener;
import org.osgi.annotation.versioning.ProviderType;

/** Reports changes of keys in the order in which one member applies them. Thread-safe. */
@ProviderType
public interface Watch {
    /**
     * Starts a watch. Each watch calls its listener on a thread of its own. About one mebibyte of unread changes is
     * buffered; the others stay in the store. If the member's watch hub is replaced, the watch continues with the next
     * revision.
     *
     * <p>Several intervals are watched as one interval from the first key to the last, so that each revision is
     * reported as a whole. For intervals that are far apart, use two watches.
     */
    Watching watch(WatchRequest request, WatchListener listener);

    /** A running watch. */
    @ProviderType
    interface Watching extends AutoCloseable {
        /**
         * Returns the revision to continue with: all earlier ones were reported to the listener or did not change the
         * watched keys.
         */
        long nextRevision();

        /**
         * Stops the watch. No new call of the listener begins, but a running one continues. Thread-safe; the listener
         * may call it too.
         */
        @Override
        void close();
    }
}
