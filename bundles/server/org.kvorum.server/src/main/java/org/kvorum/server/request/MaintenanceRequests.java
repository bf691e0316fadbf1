// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.MemberMaintenance;
import org.kvorum.api.member.StorageState;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.RequestText;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.cluster.Downgrades;
import org.kvorum.server.log.LeaderTransfer;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.state.DatabaseSnapshots;
import org.kvorum.server.state.Defragmentation;
import org.kvorum.server.state.EngineSwitch;
import org.kvorum.server.state.StateMachine;

/** The maintenance requests. */
public record MaintenanceRequests(
        Dispatcher dispatcher,
        MemberRuntime runtime,
        StateMachine state,
        Defragmentation defragmentation,
        DatabaseSnapshots databaseSnapshots,
        EngineSwitch engineSwitch,
        LeaderTransfer leaderTransfer,
        Downgrades downgrades,
        ClusterVersions clusterVersions)
        implements MemberMaintenance {
    @Override
    public List<AlarmRequest> alarms(int kind) {
        return state.alarms().list(kind);
    }

    @Override
    public CompletableFuture<Void> defragment(Caller caller) {
        // A defragmentation moves only some pages. Read all records first, so that it does not succeed on corrupt data.
        return dispatcher.admit(
                ApiMethod.DEFRAGMENT,
                "",
                caller,
                () -> runtime.offload(() -> state.store().hash()).thenCompose(read -> defragmentation.run()));
    }

    @Override
    public CompletableFuture<SnapshotContent> snapshot(Caller caller) {
        return dispatcher.admit(
                new AdmissionRequest(ApiMethod.SNAPSHOT, Dispatcher.ALL_KEYS, () -> ""),
                caller,
                () -> databaseSnapshots
                        .take()
                        .thenApply(taken -> ExpiringSnapshot.of(
                                taken.snapshot(), runtime.loops().jobs())));
    }

    @Override
    public StorageState storage() {
        return engineSwitch.state();
    }

    @Override
    public CompletableFuture<Void> switchEngine(String engine, Caller caller) {
        return dispatcher.admit(
                ApiMethod.SWITCH_ENGINE,
                RequestText.text("engine", engine),
                caller,
                () -> dispatcher.unlessStopped(() -> engineSwitch.to(engine)));
    }

    @Override
    public CompletableFuture<Void> moveLeader(long transferee, Caller caller) {
        return dispatcher.admit(
                ApiMethod.MOVE_LEADER, RequestText.member(transferee), caller, () -> leaderTransfer.to(transferee));
    }

    @Override
    public CompletableFuture<String> downgrade(DowngradeAction action, String version, Caller caller) {
        var text = "action:" + action + " " + RequestText.text("version", version);
        return dispatcher.change(
                ApiMethod.DOWNGRADE,
                text,
                caller,
                () -> downgrades.run(action, version).thenApply(clusterVersion -> {
                    clusterVersions.checkSoon();
                    return clusterVersion;
                }));
    }

    @Override
    public String downgradeTarget() {
        return state.membership().downgradeTarget();
    }
}
