// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;

/**
 * How far a member can rely on its users and roles. A store without them does not show that authentication is disabled:
 * the entry that enables it may not be applied yet.
 */
public enum AuthFreshness {
    /** The member has never joined its cluster, or still replays its WAL. It serves only its status. */
    UNKNOWN,
    /** The member has restarted, and may have missed changes. It serves diagnostics, but no keys and no changes. */
    STALE,
    /** The member has joined its cluster since its start. */
    CURRENT;

    /** Returns whether the users and roles may decide about this request. */
    boolean sufficesFor(AdmissionRequest request) {
        var method = request.method();
        return switch (this) {
            case UNKNOWN ->
                method.path().equals(ApiMethod.STATUS.path()) || method.path().equals(ApiMethod.INSPECT.path());
            // Outside of the table are the pages of the console, and those of plugins.
            case STALE ->
                UNKNOWN.sufficesFor(request)
                        || (!method.writes()
                                && request.touches().isEmpty()
                                && ApiMethod.find(method.path()).isEmpty());
            case CURRENT -> true;
        };
    }
}
