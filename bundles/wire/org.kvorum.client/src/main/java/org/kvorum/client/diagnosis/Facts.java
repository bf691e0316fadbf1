// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.diagnosis;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kvorum.api.kv.KvHash;

/**
 * The known facts about a cluster.
 *
 * @param observations the latest one of each endpoint that has answered
 * @param failures why the other endpoints have not, by endpoint
 * @param earlierCommits the commit index of members at least a second before their observation, by id
 * @param hashes the hashes of members at one revision, by id; empty if they were not compared
 */
public record Facts(
        List<Observation> observations,
        Map<String, String> failures,
        Map<Long, Long> earlierCommits,
        Map<Long, KvHash.Value> hashes) {
    /** The failure of an endpoint that an observer inside the cluster has no way to ask. It says nothing against it. */
    public static final String NOT_ASKED = "it is an etcd, or its console has not started";

    /** Copies the collections. */
    public Facts {
        observations = List.copyOf(observations);
        failures = Collections.unmodifiableMap(new TreeMap<>(failures));
        earlierCommits = Map.copyOf(earlierCommits);
        hashes = Map.copyOf(hashes);
    }
}
