// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.StoreOptions;
import org.kvorum.api.storage.WriteBatch;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireWriter;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Founding;
import org.kvorum.raft.Snapshot;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.wal.FileWalFactory;

/**
 * Makes a data directory of a backup, as {@code etcdutl snapshot restore} does: the database gets the new members, and
 * a new log begins with one entry for each of them and a snapshot. So this log begins at index 1, but does not hold the
 * history of the data.
 */
final class Restore {
    private static final Path MEMBER = Path.of("/data/member");

    private Restore() {}

    static void write(Disk disk, Database backup, InitialCluster cluster, String name, int segmentBytes)
            throws IOException {
        var changes = cluster.members().stream()
                .map(new BackendMembershipFactory()::bootstrapChange)
                .toList();
        var founding = Founding.of(changes);
        long index = founding.hardState().commit();
        long term = founding.hardState().term();

        var batch = new WriteBatch();
        for (var record : backup.records()) {
            var value = record.value();
            if (value != null
                    && !List.of(Bucket.MEMBERS, Bucket.MEMBERS_REMOVED).contains(record.bucket())) {
                batch.put(record.bucket(), record.key(), value);
            }
        }
        changes.forEach(
                change -> batch.put(Bucket.MEMBERS, Bytes.utf8(Long.toHexString(change.nodeId())), change.context()));
        batch.put(Bucket.META, Database.CONSISTENT_INDEX, Bytes.bigEndian(index));
        batch.put(Bucket.META, Bytes.utf8("term"), Bytes.bigEndian(term));
        try (var store = new BboltEngine().on(disk).open(new StoreOptions(MEMBER.resolve("snap"), 0, true))) {
            store.write(batch);
        }

        var own = cluster.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
        var identity = new WireWriter(24)
                .varintPresent(1, own.id())
                .varintPresent(2, cluster.clusterId())
                .toBytes();
        var options = new WalOptions(MEMBER.resolve("wal"), MEMBER.resolve("snap"), segmentBytes, 0, 0, true);
        var voters = ConfState.of(cluster.members().stream().map(MemberInfo::id).toList(), List.of());
        try (var wal = new FileWalFactory().create(disk, options, identity, founding.entries(), founding.hardState())) {
            wal.saveSnapshot(new Snapshot(index, term, voters, Bytes.EMPTY));
        }
        for (var directory = MEMBER; directory != null; directory = directory.getParent()) {
            disk.syncDirectory(directory);
        }
    }
}
