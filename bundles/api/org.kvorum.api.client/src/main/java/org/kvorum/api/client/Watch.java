// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.listener.WatchListener;
import org.osgi.annotation.versioning.ProviderType;

/** Reports changes of keys in the order of their revisions. Thread-safe. */
@ProviderType
public interface Watch {
    /**
     * Starts a watch. Without a start revision, it reports every later successful write of this client, and all others
     * after {@link Watching#created()}. The listener may block; this does not delay other listeners. About 1 MiB of
     * unread changes is buffered; the others stay in the store. After a lost connection or a replaced bundle, the watch
     * continues with the next revision.
     *
     * <p>Several key ranges are watched as one range from the first key to the last, so that each revision is reported
     * atomically. For ranges that are far apart, use two watches. The user needs permission to read that whole range.
     */
    Watching watch(WatchRequest request, WatchListener listener);

    /** A running watch. */
    @ProviderType
    interface Watching extends AutoCloseable {
        /**
         * Returns the revision to continue with: all earlier ones were reported to the listener or did not change the
         * watched keys. It is 0 until a watch without a start revision knows where it begins.
         */
        long nextRevision();

        /** Returns a future that completes when a member has accepted the watch. It fails if the watch ends before. */
        CompletableFuture<Void> created();

        /** Returns a future that completes with the reason if the watch ends without {@link #close()}. */
        CompletableFuture<KvorumException> ended();

        /**
         * Stops the watch. No new call of the listener begins, but a running one continues. Thread-safe; the listener
         * may call it too.
         */
        @Override
        void close();
    }
}
