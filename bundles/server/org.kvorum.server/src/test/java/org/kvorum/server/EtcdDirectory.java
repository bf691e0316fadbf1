// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.start.WalMetadata;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.wal.FileWalFactory;

/**
 * Builds the data directory of an etcd with one member, like {@code etcdutl snapshot restore}: an entry that adds the
 * member, and a snapshot of it.
 */
final class EtcdDirectory {
    static final long ID = 0x7a11ce0000000001L;

    private final Path directory;
    private final MemberInfo own;
    private final WriteBatch database = new WriteBatch();
    private final List<Entry> later = new ArrayList<>();
    private final List<String> v2Keys = new ArrayList<>();
    private long applied = 1;

    EtcdDirectory(Path directory, String peerUrl) {
        this.directory = directory;
        this.own = new MemberInfo(ID, "a", List.of(peerUrl), List.of(), false);
    }

    EtcdDirectory version(String version) {
        return record(Bucket.CLUSTER, "clusterVersion", version);
    }

    /** Lists the member in the database too, as all versions from 3.5 on do. */
    EtcdDirectory listed() {
        return listing(ID, own.peerUrls().get(0));
    }

    EtcdDirectory listing(long id, String peerUrl) {
        return record(
                Bucket.MEMBERS,
                Long.toHexString(id),
                "{\"id\":" + id + ",\"peerURLs\":[\"" + peerUrl + "\"],\"name\":\"a\"}");
    }

    EtcdDirectory record(Bucket bucket, String key, String value) {
        database.put(bucket, Bytes.utf8(key), Bytes.utf8(value));
        return this;
    }

    EtcdDirectory term(long term) {
        database.put(Bucket.META, Bytes.utf8("term"), Bytes.bigEndian(term));
        return this;
    }

    EtcdDirectory applied(long index) {
        applied = index;
        return this;
    }

    /** Appends an applied entry after the snapshot. */
    EtcdDirectory entry(Command command) {
        return entry(EntryType.NORMAL, new Envelope(1, "", 0, command).encode());
    }

    EtcdDirectory entry(EntryType type, Bytes data) {
        later.add(new Entry(2, ++applied, type, data));
        return this;
    }

    EtcdDirectory v2Key(String name) {
        v2Keys.add(node("/1/" + name, "value"));
        return this;
    }

    void write() throws IOException {
        var disk = new SystemEnvironment().disk();
        var snap = directory.resolve("member/snap");
        try (var store = new BboltEngine().on(disk).open(new StoreOptions(snap, 0, false))) {
            store.write(database.put(Bucket.META, Bytes.utf8("consistent_index"), Bytes.bigEndian(applied)));
        }
        var options = new WalOptions(directory.resolve("member/wal"), snap, 1 << 20, 5, 5, false);
        var added = new Entry(
                1, 1, EntryType.CONF_CHANGE, RaftCodec.encode(new BackendMembershipFactory().bootstrapChange(own)));
        try (var wal = new FileWalFactory()
                .create(disk, options, new WalMetadata(ID, 77).encode(), List.of(added), new HardState(1, ID, 1))) {
            wal.saveSnapshot(new Snapshot(1, 1, ConfState.of(List.of(ID), List.of()), v2Store()));
            wal.append(later, new HardState(2, ID, 1L + later.size()));
        }
    }

    private Bytes v2Store() {
        var path = "/0/members/" + Long.toHexString(ID);
        var urls = "{\\\"peerURLs\\\":[\\\"" + own.peerUrls().get(0) + "\\\"]}";
        var cluster = node("/0", "", node("/0/members", "", node(path, "", node(path + "/raftAttributes", urls))));
        var auth = node("/2", "", node("/2/users", ""), node("/2/roles", ""));
        return Bytes.utf8("{" + node("/Root", "", cluster, node("/1", "", v2Keys.toArray(String[]::new)), auth) + "}");
    }

    private static String node(String path, String value, String... children) {
        return "\"" + path.substring(path.lastIndexOf('/') + 1) + "\":{\"Path\":\"" + path + "\",\"Value\":\"" + value
                + "\",\"Children\":{" + String.join(",", children) + "}}";
    }

    /** Returns the names, sizes and checksums of everything below a directory. */
    static Map<Path, String> contents(Path directory) throws IOException {
        var contents = new TreeMap<Path, String>();
        try (var files = Files.walk(directory)) {
            for (var file : files.toList()) {
                var crc = new CRC32C();
                if (Files.isRegularFile(file)) {
                    crc.update(Files.readAllBytes(file));
                }
                contents.put(
                        directory.relativize(file),
                        Files.isDirectory(file) ? "directory" : Files.size(file) + " bytes, " + crc.getValue());
            }
        }
        return contents;
    }
}
