// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.api.member.StartException;
import org.kvorum.api.policy.PolicyFactory;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.StorageEngines;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.support.HintFiles;
import org.kvorum.text.FileFailure;

/**
 * The parts that a member is assembled from.
 *
 * @param environment time, randomness, disk and threads
 * @param engine the configured storage engine; it is used unless the data already is in another engine
 * @param backends creates the write buffer of the engine
 * @param wals the write-ahead log
 * @param stores the multi-version store
 * @param lessors the leases
 * @param watches the watches
 * @param memberships the membership
 * @param auths the users and roles
 * @param policies the limits and the audit log
 * @param transports the connections to other members
 * @param databases the file format of the database between members and in backups
 * @param hints opens the hint files in a directory
 * @param metrics receives the metrics
 * @param engines all installed storage engines; the data may be in another one than the configured one, or move there
 *     later
 * @param tracer returns the tracer; {@code null} while there is none
 * @param source has the extensions, and the parts that they need
 */
public record MemberParts(
        Environment environment,
        StorageEngine engine,
        BackendFactory backends,
        WalFactory wals,
        KvStoreFactory stores,
        LessorFactory lessors,
        WatchHubFactory watches,
        MembershipFactory memberships,
        AuthStoreFactory auths,
        PolicyFactory policies,
        TransportFactory transports,
        SnapshotFormat databases,
        BiFunction<Disk, Path, Hints> hints,
        Metrics metrics,
        StorageEngines engines,
        Supplier<@Nullable Tracer> tracer,
        PartSource source) {
    /** Takes the factories from a source, and lets them record the metrics of this member. */
    public static MemberParts of(
            PartSource source,
            StorageEngine engine,
            StorageEngines engines,
            Metrics metrics,
            Supplier<@Nullable Tracer> tracer) {
        var environment = source.part(Environment.class);
        return new MemberParts(
                environment,
                engine,
                source.part(BackendFactory.class).measuredBy(metrics, environment),
                source.part(WalFactory.class).measuredBy(metrics, environment),
                source.part(KvStoreFactory.class).measuredBy(metrics, environment),
                source.part(LessorFactory.class).measuredBy(metrics, environment),
                source.part(WatchHubFactory.class).measuredBy(metrics, environment),
                source.part(MembershipFactory.class),
                source.part(AuthStoreFactory.class),
                source.part(PolicyFactory.class),
                source.part(TransportFactory.class).measuredBy(metrics, environment),
                source.part(SnapshotFormat.class),
                HintFiles::in,
                metrics,
                engines,
                tracer,
                source);
    }

    /**
     * Listens on the peer URLs.
     *
     * @throws StartException if that fails
     */
    public PeerListener listen(ServerSettings options) {
        try {
            return transports.securedBy(options.config()).listen(options.get(Setting.LISTEN_PEER_URLS), environment);
        } catch (IOException e) {
            throw new StartException("cannot listen on --listen-peer-urls: " + e.getMessage(), e);
        }
    }

    /**
     * Opens a client for the peer ports of other members.
     *
     * @throws StartException if that fails
     */
    public PeerClient openClient(ServerSettings options) {
        try {
            return transports.securedBy(options.config()).openClient(environment);
        } catch (IOException e) {
            throw new StartException("cannot connect to other members: " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether the member has a WAL. Blocks.
     *
     * @throws StartException if its directory cannot be read
     */
    public boolean hasLog(ServerSettings options) {
        try {
            return wals.exists(environment.disk(), options.wal());
        } catch (IOException e) {
            throw new StartException("cannot read " + options.wal().walDirectory() + ": " + FileFailure.reason(e), e);
        }
    }

    /** Returns the factories of the extensions that a member with these settings uses. */
    public List<MemberExtensionFactory> extensions(MemberSettings settings) {
        return source.parts(MemberExtensionFactory.class).stream()
                .filter(each -> each.isEnabled(settings))
                .toList();
    }

    /** Returns these parts with one of them replaced: the one whose type the argument has. */
    public MemberParts with(Object part) {
        return new MemberParts(
                part instanceof Environment other ? other : environment,
                part instanceof StorageEngine other ? other : engine,
                part instanceof BackendFactory other ? other : backends,
                part instanceof WalFactory other ? other : wals,
                part instanceof KvStoreFactory other ? other : stores,
                part instanceof LessorFactory other ? other : lessors,
                part instanceof WatchHubFactory other ? other : watches,
                part instanceof MembershipFactory other ? other : memberships,
                part instanceof AuthStoreFactory other ? other : auths,
                part instanceof PolicyFactory other ? other : policies,
                part instanceof TransportFactory other ? other : transports,
                part instanceof SnapshotFormat other ? other : databases,
                hints,
                part instanceof Metrics other ? other : metrics,
                part instanceof StorageEngines other ? other : engines,
                tracer,
                source);
    }
}
