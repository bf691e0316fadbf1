// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.storage.StorageEngine;
import org.kvorum.api.storage.StorageEngines;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.watch.WatchHubFactory;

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
 * @param transports the connections to other members
 * @param databases the file format of the database between members and in backups
 * @param metrics receives the metrics
 * @param engines all installed storage engines; the data may be in another one than the configured one, or move there
 *     later
 */
public record Parts(
        Environment environment,
        StorageEngine engine,
        BackendFactory backends,
        WalFactory wals,
        KvStoreFactory stores,
        LessorFactory lessors,
        WatchHubFactory watches,
        MembershipFactory memberships,
        AuthStoreFactory auths,
        TransportFactory transports,
        SnapshotFormat databases,
        Metrics metrics,
        StorageEngines engines) {
    /** Creates the parts of a member that has only one storage engine installed. */
    public Parts(
            Environment environment,
            StorageEngine engine,
            BackendFactory backends,
            WalFactory wals,
            KvStoreFactory stores,
            LessorFactory lessors,
            WatchHubFactory watches,
            MembershipFactory memberships,
            AuthStoreFactory auths,
            TransportFactory transports,
            SnapshotFormat databases,
            Metrics metrics) {
        this(
                environment,
                engine,
                backends,
                wals,
                stores,
                lessors,
                watches,
                memberships,
                auths,
                transports,
                databases,
                metrics,
                StorageEngines.of(engine));
    }

    /** Returns these parts with another environment. */
    Parts in(Environment other) {
        return new Parts(
                other,
                engine,
                backends,
                wals,
                stores,
                lessors,
                watches,
                memberships,
                auths,
                transports,
                databases,
                metrics,
                engines);
    }
}
