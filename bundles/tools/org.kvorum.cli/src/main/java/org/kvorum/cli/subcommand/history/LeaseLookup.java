// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.util.HashMap;
import java.util.Map;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;

/** Asks the cluster whether leases exist, and remembers a bounded number of responses. Not thread-safe. */
final class LeaseLookup {
    private static final int ANSWERS_MAX = 100_000;

    private final BlockingClient client;
    private final Map<Long, Boolean> answers = new HashMap<>();

    LeaseLookup(BlockingClient client) {
        this.client = client;
    }

    boolean lives(long lease) {
        if (ANSWERS_MAX <= answers.size()) {
            answers.clear();
        }
        return answers.computeIfAbsent(lease, this::ask);
    }

    /** Forgets that a lease lives, so that it is asked for again. */
    void doubt(long lease) {
        answers.remove(lease, true);
    }

    private boolean ask(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return 0
                <= client.askQuietly(ApiMethod.LEASE_TIME_TO_LIVE, LeaseTimeToLiveResponse.parser(), request)
                        .getTTL();
    }
}
