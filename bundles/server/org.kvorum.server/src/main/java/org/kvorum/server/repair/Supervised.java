// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.repair.SupervisedMember;
import org.kvorum.api.repair.WriteLatency;
import org.kvorum.api.storage.CorruptStoreException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.cluster.Reconfiguration;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.start.FindingFile;

/** A running member for its repair. See {@link SupervisedMember}. */
public record Supervised(
        KvorumMember member,
        EventLoop loop,
        MemberRuntime runtime,
        Membership membership,
        Peers connections,
        Reconfiguration reconfiguration,
        Supplier<WriteLatency> latencyMeters)
        implements SupervisedMember {
    @Override
    public PeerClient peers() {
        return connections.client();
    }

    @Override
    public boolean isConnected(long id) {
        return connections.activeSinceNanos(id).isPresent();
    }

    @Override
    public List<Path> quarantined() throws IOException {
        return new Quarantine(runtime.environment(), runtime.options()).doubtful();
    }

    @Override
    public WriteLatency latency() {
        return latencyMeters.get();
    }

    @Override
    public Optional<Corruption> corruption() {
        return runtime.watchdog().corruption();
    }

    @Override
    public void differs(String finding) {
        new FindingFile(runtime.environment().disk(), runtime.options())
                .write(new Corruption(Corruption.Part.STORE, finding));
        runtime.watchdog().corrupt(new CorruptStoreException(finding));
    }

    @Override
    public CompletableFuture<?> promote() {
        return reconfiguration.promote(member.memberId());
    }

    @Override
    public void restart(Corruption corruption) {
        runtime.fail(new RestartException(corruption));
    }
}
