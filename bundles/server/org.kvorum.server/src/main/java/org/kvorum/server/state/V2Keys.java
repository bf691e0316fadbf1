// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.StartException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.LegacyRequest;
import org.kvorum.server.settings.ServerSettings;

/**
 * Rejects keys, users and roles of the v2 store of etcd 3.4 and 3.5, as etcd 3.6 does: this member would drop them with
 * its next snapshot.
 */
public record V2Keys(ServerSettings options, Membership membership) {
    /** The members and the cluster version are below this path. */
    private static final String CLUSTER = "/0/";

    /** Throws {@link StartException} if the command stores a key. */
    public void refuseIn(Command command) {
        if (command instanceof LegacyRequest request
                && (request.method().equals("PUT") || request.method().equals("POST"))
                && !request.path().startsWith(CLUSTER)) {
            refuse(request.path(), "the WAL");
        }
    }

    /** Throws {@link StartException} if the data of a snapshot holds a key. */
    public void refuseIn(Bytes snapshot) {
        membership.legacyKey(snapshot).ifPresent(path -> refuse(path, "the snapshot"));
    }

    private void refuse(String path, String place) {
        if (!options.dropsV2Keys()) {
            throw new StartException(
                    "detected disallowed custom content in v2store for stage --v2-deprecation=write-only: " + place
                            + " of this member has " + path
                            + ", which would be lost. With etcd 3.5 and --enable-v2, move or delete all keys, users and roles of the v2 API, then run it once with --snapshot-count=1."
                            + " To drop them instead, start with --v2-deprecation=write-only-skip-check");
        }
    }
}
