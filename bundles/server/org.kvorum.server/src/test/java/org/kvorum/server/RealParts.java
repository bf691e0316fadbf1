// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Environment;
import org.kvorum.auth.BackendAuthStoreFactory;
import org.kvorum.auth.SimpleTokenProvider;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.lease.HeapLessorFactory;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.mvcc.MvccStoreFactory;
import org.kvorum.policy.FilePolicyFactory;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.PartList;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.storage.bbolt.BboltFormat;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.storage.xodus.XodusEngine;
import org.kvorum.support.HintFiles;
import org.kvorum.transport.NettyTransportFactory;
import org.kvorum.wal.FileWalFactory;
import org.kvorum.watch.LoopWatchHubFactory;

/** The parts of a member in the distribution, for tests. */
public final class RealParts {
    private RealParts() {}

    /** Returns the factories of the parts, and the given parts. */
    public static PartSource factories(Object... more) {
        var environment = new SystemEnvironment();
        var parts = of(new MemoryEngine(), environment, new SeriesRegistry(environment));
        var factories = Stream.of(
                environment,
                parts.backends(),
                parts.wals(),
                parts.stores(),
                parts.lessors(),
                parts.watches(),
                parts.memberships(),
                parts.auths(),
                parts.policies(),
                parts.transports(),
                parts.databases(),
                parts.metrics());
        return new PartList(Stream.<Object>concat(factories, Stream.of(more)).toList());
    }

    /** Returns the storage engine with the name. */
    public static StorageEngine engine(String name) {
        return engines().stream()
                .filter(engine -> engine.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static List<StorageEngine> engines() {
        return new ArrayList<>(List.of(new XodusEngine(), new MemoryEngine(), new BboltEngine()));
    }

    /** Returns the parts. Besides xodus, memory and bbolt, the member can switch to the given engines. */
    static MemberParts of(
            StorageEngine engine, Environment environment, SeriesRegistry metrics, StorageEngine... more) {
        var engines = engines();
        engines.addAll(List.of(more));
        return new MemberParts(
                environment,
                engine,
                new BufferedBackendFactory(metrics, environment),
                new FileWalFactory(metrics, environment),
                new MvccStoreFactory(metrics, environment),
                new HeapLessorFactory(metrics),
                new LoopWatchHubFactory(metrics),
                new BackendMembershipFactory(),
                new BackendAuthStoreFactory().with(() -> List.of(new SimpleTokenProvider())),
                new FilePolicyFactory(),
                new NettyTransportFactory(metrics),
                new BboltFormat(),
                HintFiles::in,
                metrics,
                () -> engines,
                () -> null,
                new PartList(List.of(environment, new BackendMembershipFactory())));
    }
}
