// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.server.cluster.Peers;
import org.kvorum.server.cluster.Reconfiguration;
import org.kvorum.server.runtime.Extensions;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.start.FindingFile;
import org.kvorum.server.start.Quarantine;
import org.kvorum.server.state.DatabaseSnapshots;
import org.kvorum.server.state.Defragmentation;

/** A running member for one of its extensions. See {@link SupervisedMember}. */
record Supervised(
        KvorumMember member,
        KvStore store,
        Supplier<EventLoop> ownLoop,
        MemberRuntime runtime,
        Membership membership,
        Peers connections,
        Reconfiguration reconfiguration,
        Extensions extensions,
        DatabaseSnapshots snapshots,
        Defragmentation defragmentation)
        implements SupervisedMember {
    @Override
    public EventLoop loop() {
        return ownLoop.get();
    }

    @Override
    public boolean isTrusted() {
        return member.fault().isEmpty() && extensions.isTrusted();
    }

    @Override
    public boolean isDefragmenting() {
        return defragmentation.isRunning();
    }

    @Override
    public boolean isRemoved(long memberId) {
        return snapshots.membership().isRemoved(memberId);
    }

    @Override
    public CompletableFuture<SnapshotContent> snapshot(Runnable onCapture) {
        return snapshots.take(onCapture, () -> {}).thenApply(DatabaseSnapshots.Snapshot::snapshot);
    }

    @Override
    public PeerClient peers() {
        return connections.client();
    }

    @Override
    public StepProgress incomingSnapshot() {
        return connections.incomingSnapshot();
    }

    @Override
    public List<Path> quarantined() throws IOException {
        return new Quarantine(runtime.environment(), runtime.options()).doubtful();
    }

    @Override
    public Optional<Corruption> corruption() {
        return runtime.watchdog().corruption();
    }

    @Override
    public void differs(String finding) {
        var corruption = new Corruption(Corruption.Part.STORE, finding, true);
        new FindingFile(runtime.environment().disk(), runtime.options()).write(corruption);
        runtime.watchdog().corrupt(new RestartException(corruption));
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
