// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import org.kvorum.bytes.Bytes;

/**
 * A membership change by one member ({@code raftpb.ConfChange}), the only kind etcd's server uses.
 *
 * @param id the request to complete when the change is applied; not used by the consensus
 * @param type the kind of change
 * @param nodeId the member; 0 in an entry that was rejected and became a no-op
 * @param context opaque to the consensus; etcd keeps the member's JSON here
 */
public record ConfChange(long id, ConfChangeType type, long nodeId, Bytes context) {}
