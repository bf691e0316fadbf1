// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.etcdserverpb.Metadata;

/**
 * The ids of a member and its cluster. The first record of the log contains them, encoded as etcd's
 * {@code etcdserverpb.Metadata}.
 */
public record WalMetadata(long memberId, long clusterId) {
    public Bytes encode() {
        return new WireWriter(24)
                .varintPresent(Metadata.NODEID_FIELD_NUMBER, memberId)
                .varintPresent(Metadata.CLUSTERID_FIELD_NUMBER, clusterId)
                .toBytes();
    }

    public static WalMetadata decode(Bytes metadata) {
        return new WalMetadata(
                findNumber(Metadata.NODEID_FIELD_NUMBER, metadata),
                findNumber(Metadata.CLUSTERID_FIELD_NUMBER, metadata));
    }
}
