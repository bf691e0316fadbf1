// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A request that can be replicated in a log entry. Its kind is identified by its field number in etcd's
 * {@code InternalRaftRequest}.
 */
@ProviderType
public sealed interface Command
        permits RangeRequest,
                PutRequest,
                DeleteRangeRequest,
                TxnRequest,
                CompactionRequest,
                LeaseGrantRequest,
                LeaseRevokeRequest,
                LeaseCheckpointRequest,
                AlarmRequest,
                ClusterVersionSet,
                ClusterMemberAttrSet,
                DowngradeInfoSet,
                AuthCommand,
                LegacyRequest,
                OtherCommand {

    /** Returns the number of the field that holds this kind in {@code InternalRaftRequest}. */
    int field();

    /**
     * Returns every use of keys that the request can make, whichever branch it takes. There is no default, so that no
     * kind of request can leave this out.
     */
    List<KeyAccess> touches();

    /** Writes the fields of the request, in ascending order. */
    void writeTo(WireWriter out);

    /** Returns the request as a protobuf message. */
    default Bytes encode() {
        var out = new WireWriter(64);
        writeTo(out);
        return out.toBytes();
    }
}
