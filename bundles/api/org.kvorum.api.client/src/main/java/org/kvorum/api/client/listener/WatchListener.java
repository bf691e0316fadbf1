// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.listener;

import java.util.List;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives changes of keys in the order of their revisions, each revision once and in full, one call at a time. A slow
 * listener does not delay others; unread changes stay in the store.
 *
 * <p>If {@link #changed} throws, the exception is logged and the listener is not called again for that revision.
 *
 * <p>A listener can also be registered as a service with {@link #KEY} or {@link #KEY_PREFIX}; then no call of
 * {@code watch} is needed. It receives the changes from one member. If that member becomes unavailable, another member
 * of the same cluster, or the same one after its return, continues with the next revision. If the service properties
 * change, the new keys apply from the next unreported revision. To continue after a restart, a listener stores the last
 * revision it has processed and implements {@link #startRevision()}; changes that it received but did not store are
 * reported again.
 */
@ConsumerType
@FunctionalInterface
public interface WatchListener {
    /** Service property: the keys to watch; {@code String} or {@code String[]}, as UTF-8. */
    String KEY = "kvorum.key";

    /**
     * Service property: prefixes of the keys to watch; {@code String} or {@code String[]}, as UTF-8. The empty prefix
     * matches all keys.
     */
    String KEY_PREFIX = "kvorum.key.prefix";

    /** Service property: whether to report the entries before the changes; {@code Boolean}. */
    String PREVIOUS = "kvorum.prev.kv";

    /** Service property: the first revision to report, a number. The default is the next one after the registration. */
    String START_REVISION = "kvorum.start.revision";

    /**
     * Called for every revision that changed a watched key.
     *
     * @param revision the revision; higher than in all earlier calls
     * @param events the changes of watched keys in this revision, in order; never empty
     */
    void changed(long revision, List<KeyEvent> events);

    /**
     * Called when a compaction removed revisions that were not reported yet. If this method returns, the watch
     * continues without them; read the keys to learn their current state. If it throws, as it does by default, the
     * watch ends with {@link ErrorCode#COMPACTED}, so that no change is skipped unnoticed.
     *
     * @param fromRevision the first revision that may have been missed
     * @param nextRevision the revision at which the watch continues
     */
    default void compacted(long fromRevision, long nextRevision) {
        throw new KvorumException(
                ErrorCode.COMPACTED,
                "the watch needs revision " + fromRevision + ", but the oldest one is " + nextRevision);
    }

    /**
     * Called at most once, as the last call, if the watch ends without {@code close}: its client was closed, its member
     * stopped, the watch was rejected, its revisions were compacted, or the cluster was restored. By default, it logs a
     * warning to the {@link System.Logger} {@code org.kvorum.client}, unless the client was closed.
     */
    default void ended(KvorumException reason) {
        if (reason.code() != ErrorCode.CLIENT_CLOSED && reason.code() != ErrorCode.STOPPED) {
            System.getLogger("org.kvorum.client")
                    .log(
                            System.Logger.Level.WARNING,
                            "the watch of " + getClass().getName() + " has ended: " + reason.getMessage());
        }
    }

    /** Returns the first revision to report to a listener that is a service; 0 to use {@link #START_REVISION}. */
    default long startRevision() {
        return 0;
    }
}
