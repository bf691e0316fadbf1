// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.util.HashMap;
import java.util.Map;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;

/** Queries whether leases exist, and remembers a bounded number of responses. Not thread-safe. */
final class LeaseLookup {
    private static final int RESPONSES_MAX = 100_000;

    private final BlockingRpc client;
    private final Map<Long, Boolean> responses = new HashMap<>();

    LeaseLookup(BlockingRpc client) {
        this.client = client;
    }

    boolean lives(long lease) {
        if (RESPONSES_MAX <= responses.size()) {
            responses.clear();
        }
        return responses.computeIfAbsent(lease, this::ask);
    }

    /** Forgets that a lease exists, so that it is queried again. */
    void doubt(long lease) {
        responses.remove(lease, true);
    }

    private boolean ask(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return 0
                <= client.call(ApiMethod.LEASE_TIME_TO_LIVE, LeaseTimeToLiveResponse.parser(), request)
                        .getTTL();
    }
}
