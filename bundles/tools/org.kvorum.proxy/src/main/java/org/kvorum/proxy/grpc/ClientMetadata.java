// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.Map;
import java.util.TreeMap;
import org.kvorum.api.rpc.RpcContext;

/**
 * The metadata of a client that the cluster must see: its token, and whether it requires a leader.
 *
 * @param metadata values by lower-case name
 */
record ClientMetadata(Map<String, String> metadata) {
    /** The proxy itself, which has no token. */
    static final ClientMetadata PROXY = new ClientMetadata(Map.of());

    private static final String REQUIRES_LEADER = "hasleader";
    private static final String[] FORWARDED = {"token", "authorization", REQUIRES_LEADER};

    static ClientMetadata of(RpcContext context) {
        var found = new TreeMap<String, String>();
        for (var name : FORWARDED) {
            context.metadata(name).ifPresent(value -> found.put(name, value));
        }
        return found.isEmpty() ? PROXY : new ClientMetadata(found);
    }

    boolean requiresLeader() {
        return "true".equals(metadata.get(REQUIRES_LEADER));
    }
}
