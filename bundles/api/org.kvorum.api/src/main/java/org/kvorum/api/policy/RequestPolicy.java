// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.policy;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.Usage;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** The limits and the audit log of one member. Thread-safe; blocks only if the audit policy says so. */
@ProviderType
public interface RequestPolicy extends AutoCloseable {
    /**
     * Begins the record of a request. Call this before its permissions are checked.
     *
     * @return {@code null} if nothing is recorded
     */
    @Nullable
    Completion audit(AdmissionRequest request, Caller caller);

    /**
     * Counts a request that is permitted.
     *
     * @return releases what the request holds of a limit; {@code null} if it holds nothing
     * @throws RequestException if it exceeds a limit
     */
    @Nullable
    Completion charge(AdmissionRequest request, Caller caller);

    /** Returns whether {@link Completion#end} may wait for the audit log's file. The answer never changes. */
    boolean blocks();

    /** Returns the count of a caller's open watches. */
    WatchCount watchesOf(Caller caller);

    /** Returns the counts by user and by prefix. */
    List<Usage> usage();

    /** Applies the settings that can change while the member runs. */
    void reconfigure(MemberSettings settings);

    /** Writes the last lines of the audit log. Blocks. Idempotent. */
    @Override
    void close();

    /** Must be called once when a request has ended, before its client learns the outcome. */
    @ProviderType
    interface Completion {
        /** Receives either the result of the request or its failure. */
        void end(@Nullable Object result, @Nullable Throwable failure);
    }

    /** The open watches of a user. */
    @ProviderType
    interface WatchCount {
        /**
         * Counts a new watch.
         *
         * @throws RequestException if it exceeds a limit; it is not counted then
         */
        void openWatch();

        /** Subtracts watches that have ended. */
        void closeWatches(long watches);
    }
}
