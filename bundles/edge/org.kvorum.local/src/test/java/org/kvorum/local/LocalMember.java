// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.auth.BackendAuthStoreFactory;
import org.kvorum.auth.SimpleTokenProvider;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.lease.HeapLessorFactory;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.mvcc.MvccStoreFactory;
import org.kvorum.policy.FilePolicyFactory;
import org.kvorum.server.RunningMember;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.PartList;
import org.kvorum.settings.MemberSettings;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.bbolt.BboltFormat;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.support.HintFiles;
import org.kvorum.transport.NettyTransportFactory;
import org.kvorum.wal.FileWalFactory;

/** A member with real parts, whose watch hub can be replaced. */
final class LocalMember implements AutoCloseable {
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("name", "m"),
            Map.entry("heartbeat-interval", "30"),
            Map.entry("election-timeout", "300"),
            Map.entry("initial-cluster", "m=http://localhost:2380"),
            Map.entry("initial-cluster-token", "t"),
            Map.entry("unsafe-no-fsync", "true"),
            Map.entry("bcrypt-cost", "4"),
            Map.entry("listen-peer-urls", "http://127.0.0.1:0"),
            Map.entry("storage-engine", "memory"));

    final SystemEnvironment environment = new SystemEnvironment();
    final SpareHubs hubs = new SpareHubs();
    final KvorumMember member;
    private final Runnable stop;

    private LocalMember(Path directory) throws Exception {
        var settings = new HashMap<>(SETTINGS);
        settings.put("data-dir", directory.toString());
        var metrics = new SeriesRegistry(environment);
        var engine = new MemoryEngine();
        var parts = new MemberParts(
                environment,
                engine,
                new BufferedBackendFactory(metrics, environment),
                new FileWalFactory(metrics, environment),
                new MvccStoreFactory(metrics, environment),
                new HeapLessorFactory(metrics),
                hubs,
                new BackendMembershipFactory(),
                new BackendAuthStoreFactory().with(() -> List.of(new SimpleTokenProvider())),
                new FilePolicyFactory(),
                new NettyTransportFactory(metrics),
                new BboltFormat(),
                HintFiles::in,
                metrics,
                () -> List.of(engine),
                () -> null,
                new PartList(List.of(environment)));
        var broken = new CompletableFuture<Void>();
        var started = RunningMember.start(parts, new MemberSettings(settings), broken::completeExceptionally);
        member = started;
        stop = started::close;
        CompletableFuture.anyOf(started.ready(), broken).get();
    }

    /** Starts a member, or restarts it from its directory. */
    static LocalMember start(Path directory) throws Exception {
        return new LocalMember(directory);
    }

    @Override
    public void close() {
        stop.run();
        hubs.close();
    }
}
