// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.concurrent.CompletionStage;
import org.kvorum.api.member.RepairReport;
import org.osgi.annotation.versioning.ConsumerType;

/** Responds for a member that waits for its repair. Called on a loop of the transport; must not block. */
@ConsumerType
public interface RecoveringPeerHandler {
    /** Returns the report for {@code GET /kvorum/status}. */
    CompletionStage<RepairReport> report();

    /**
     * Called for each attempt of another member to open a stream, which is rejected, and each time that it requests the
     * report.
     */
    void called(PeerCall call);

    /** Returns the digest of the WAL for {@code GET /kvorum/log}. */
    LogDigest logDigest();
}
