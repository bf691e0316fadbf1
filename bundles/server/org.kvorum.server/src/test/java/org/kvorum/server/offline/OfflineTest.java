// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.RealParts;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.bbolt.BboltEngine;

/** Runs on a simulated disk, and without any loop of the environment. */
class OfflineTest {
    private static final Path DIRECTORY = Path.of("/scratch");
    private static final Path FILE = DIRECTORY.resolve("snapshot.db");
    private static final Path RESTORED = Path.of("/data/member/snap/db");
    private static final MemberSettings MEMBER = MemberSettings.DEFAULTS
            .with(Setting.DATA_DIR, "/data")
            .with(Setting.INITIAL_CLUSTER, "default=http://localhost:2380,other=http://localhost:2381")
            .with(Setting.INITIAL_ADVERTISE_PEER_URLS, List.of("http://localhost:2380"));

    private SimEnvironment environment;
    private MemberParts parts;
    private Offline offline;

    @BeforeEach
    void createDatabase() throws IOException {
        environment = new Simulation(1).newEnvironment("m");
        var engine = new BboltEngine();
        parts = MemberParts.of(RealParts.factories(), engine, () -> List.of(engine), Metrics.none(), () -> null)
                .with(environment);
        offline = new Offline(parts);
        DatabaseEngine.on(engine, environment.disk())
                .open(new StoreOptions(DIRECTORY, 0, true))
                .close();
        environment.disk().rename(DIRECTORY.resolve("db"), FILE);
        environment.disk().syncDirectory(DIRECTORY);
    }

    @Test
    void appliesEntriesAsAMemberDoesAndKeepsThemAfterAPowerFailure() throws IOException {
        try (var state = offline.open(FILE)) {
            apply(state, new LeaseGrantRequest(1, 7));
            apply(state, put("leased", "v", 7));
            apply(state, put("refused", "v", 8));
            apply(state, new ClusterMemberAttrSet(99, "unknown", List.of()));
            var removal = new ConfChange(0, ConfChangeType.REMOVE_NODE, 99, Bytes.EMPTY);
            state.apply(new Entry(2, 5, EntryType.CONF_CHANGE, RaftCodec.encode(removal)));
            assertThat(state.revision()).isEqualTo(2);
        }
        environment.crash();

        try (var state = offline.open(FILE)) {
            assertThat(state.index()).isEqualTo(5);
            assertThat(state.store().keys()).isEqualTo(1);
            apply(state, new LeaseRevokeRequest(7));
            assertThat(state.store().keys()).isZero();
        }
        assertThat(environment.loopNames()).isEmpty();
        assertThat(environment.disk().files()).containsExactly(FILE);
    }

    @Test
    void refusesTheWritesThatAMemberHasRefused() throws IOException {
        try (var state = offline.open(FILE)) {
            apply(state, new AuthCommand.UserAdd("root", true, ""));
            apply(state, new AuthCommand.UserGrantRole("root", "root"));
            apply(state, new AuthCommand.Enable());
            apply(state, put("anonymous", "v", 0));
            assertThat(state.revision()).isEqualTo(1);
        }
    }

    @Test
    void refusesAGapAnUnreadableEntryAndAMissingFile() throws IOException {
        try (var state = offline.open(FILE)) {
            assertThatThrownBy(() -> state.apply(new Entry(2, 2, EntryType.NORMAL, Bytes.EMPTY)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("2 does not follow 0");
            assertThatThrownBy(() -> state.apply(new Entry(2, 1, EntryType.NORMAL, Bytes.of((byte) 0xff))))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot apply the log entry 1");
        }
        assertThatThrownBy(() -> offline.open(DIRECTORY.resolve("missing"))).isInstanceOf(NoSuchFileException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3000})
    void compactsWhileItReplays(int putsPerCompaction) throws IOException {
        environment.setHeap(32 << 20);
        var value = "v".repeat(1000);
        try (var state = offline.open(FILE)) {
            for (int i = 1; i <= 30_000; i++) {
                apply(state, put("key" + i % 10, value + i, 0));
                if (i % putsPerCompaction == 0) {
                    apply(state, new CompactionRequest(state.revision(), true));
                }
            }
            assertThat(state.store().keys()).isEqualTo(10);
            assertThat(state.store().compactRevision()).isEqualTo(30_001);
        }
        assertThat(environment.disk().usedBytes()).isLessThan(12_000_000);
    }

    @Test
    void takesOnlyTheHeapThatMembersLeaveFree() throws IOException {
        var memory = environment.memory();
        try (var member = memory.join()) {
            member.measureData(() -> memory.bytes(MemoryBudget.Share.DATA) - 100_000);
            try (var state = offline.open(FILE)) {
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 10_000; i++) {
                                apply(state, put("key" + i, "v", 0));
                            }
                        })
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("does not fit");
            }
            assertThatThrownBy(() -> offline.open(FILE))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("does not fit");
        }
        offline.open(FILE).close();
    }

    @Test
    void restoreRaisesTheRevisionAndRefusesASecondTime() throws IOException {
        putKeys(5);
        offline.restore(FILE, MEMBER, _ -> 1000, false);

        assertThat(environment.disk().exists(FILE)).isFalse();
        try (var state = offline.open(RESTORED)) {
            assertThat(state.index()).isEqualTo(2);
            assertThat(state.revision()).isEqualTo(1006);
            assertThat(state.store().compactRevision()).isEqualTo(1006);
        }
        assertThatThrownBy(() -> offline.restore(FILE, MEMBER, _ -> 0, false)).hasMessageContaining("is not empty");
    }

    @Test
    void aRestoreThatLosesPowerLeavesNoLogOrAllAndCanBeRepeated() throws IOException {
        int failures = 0;
        for (boolean done = false; !done; failures++) {
            createDatabase();
            putKeys(3);
            var snapshot = environment.disk().contentOf(FILE);
            var small = new Offline(parts.with(new SmallLogs(parts.wals())));
            environment.disk().cutPowerAfter(failures);
            try {
                small.restore(FILE, MEMBER, _ -> 0, false);
                done = true;
            } catch (PowerFailure | IOException e) {
                assertThat(environment.disk().isPowerOff()).isTrue();
            }
            environment.crash();

            var log = new ServerSettings(MEMBER).wal();
            if (!done && !parts.wals().exists(environment.disk(), log)) {
                environment.disk().setContent(FILE, snapshot);
                small.restore(FILE, MEMBER, _ -> 0, false);
            }
            assertThat(parts.wals().newestSnapshot(environment.disk(), log, 9).map(WalSnapshot::index))
                    .contains(2L);
            try (var state = offline.open(RESTORED)) {
                assertThat(state.index()).isEqualTo(2);
                assertThat(state.store().keys()).isEqualTo(3);
            }
        }
        assertThat(failures).isGreaterThan(10);
    }

    private void putKeys(int count) throws IOException {
        try (var state = offline.open(FILE)) {
            for (int i = 0; i < count; i++) {
                apply(state, put("key" + i, "v", 0));
            }
        }
    }

    private static PutRequest put(String key, String value, long lease) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false);
    }

    private static void apply(OfflineState state, Command command) throws IOException {
        state.apply(new Entry(2, state.index() + 1, EntryType.NORMAL, new Envelope(1, "", 0, command).encode()));
    }

    /** Creates logs with a small segment, because the disk is in the heap. */
    private record SmallLogs(WalFactory wals) implements WalFactory {
        @Override
        public boolean exists(Disk disk, WalOptions options) throws IOException {
            return wals.exists(disk, options);
        }

        @Override
        public Wal create(Disk disk, WalOptions options, Bytes metadata, List<Entry> entries, HardState hardState)
                throws IOException {
            var small = new WalOptions(options.walDirectory(), options.snapDirectory(), 8192, 0, 0, options.fsync());
            return wals.create(disk, small, metadata, entries, hardState);
        }

        @Override
        public Optional<WalSnapshot> newestSnapshot(Disk disk, WalOptions options, long upTo) throws IOException {
            return wals.newestSnapshot(disk, options, upTo);
        }

        @Override
        public WalRecovery open(Disk disk, WalOptions options, WalSnapshot start) throws IOException {
            return wals.open(disk, options, start);
        }

        @Override
        public Optional<Snapshot> readSnapshot(Disk disk, WalOptions options, WalSnapshot record) throws IOException {
            return wals.readSnapshot(disk, options, record);
        }
    }
}
