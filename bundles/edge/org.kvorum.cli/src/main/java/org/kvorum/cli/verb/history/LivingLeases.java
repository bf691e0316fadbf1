// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.history;

import java.util.HashMap;
import java.util.Map;
import org.kvorum.api.member.Method;
import org.kvorum.cli.command.Client;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;

/** Asks the cluster whether leases exist, and remembers a bounded number of answers. Not thread-safe. */
final class LivingLeases {
    private static final int ANSWERS_MAX = 100_000;

    private final Client client;
    private final Map<Long, Boolean> answers = new HashMap<>();

    LivingLeases(Client client) {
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
                <= client.askQuietly(Method.LEASE_TIME_TO_LIVE, LeaseTimeToLiveResponse.parser(), request)
                        .getTTL();
    }
}
