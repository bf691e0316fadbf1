// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;
import org.kvorum.storage.bbolt.BboltFormat;

/** Data that a later version may have written is refused, and stays as it is, whatever else is wrong. */
final class NewerFormatSimTest {
    private static final Path OWN = Path.of("/data/member/kvorum");
    private static final Path SEGMENT = Path.of("/data/member/wal/0000000000000000-0000000000000000.wal");

    private final Map<String, Map<Path, Bytes>> variants = new LinkedHashMap<>();
    private Map<Path, Bytes> files = Map.of();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isRefusedAndUnchanged(boolean autoRepair) throws IOException {
        var cluster = new ScriptedCluster(1, 0, autoRepair);
        var machine = cluster.machines().get(0);
        cluster.runFor(Duration.ofSeconds(2));
        cluster.kill(machine);
        files = machine.files();
        addSmallFiles(autoRepair);
        addDatabases();
        addRecordTypes();

        var accepted = new ArrayList<String>();
        variants.forEach((name, changed) -> {
            machine.setFiles(changed);
            var error = machine.start().orElse("");
            if (!(error.contains("newer version") || error.contains("not installed"))
                    || !machine.files().equals(changed)) {
                accepted.add(name + ": " + error.lines().findFirst().orElse("starts"));
            }
            cluster.kill(machine);
        });

        assertThat(accepted).isEmpty();
        assertThat(files).containsEntry(OWN.resolve("format"), Bytes.utf8("1\n"));
    }

    private void addSmallFiles(boolean autoRepair) {
        List.of("2", "10", "1 more", "1\nmore", "", "{}").forEach(text -> addText("format", text));
        List.of("LATER what", "v2 LOG what", "LOG", "").forEach(text -> addText("finding", text));
        List.of("later", "bbolt 2", "bbolt etcd 2", "v2 bbolt", "").forEach(text -> addText("engine", text));
        if (autoRepair) {
            var state = content(OWN.resolve("repair-state"))
                    .toStringUtf8()
                    .lines()
                    .findFirst()
                    .orElseThrow();
            for (var text : List.of(state + " later=1", "version=2")) {
                int crc = Castagnoli.update(0, Bytes.utf8(text));
                addText("repair-state", text + "\ncrc32c=" + Integer.toHexString(crc));
                addText("repair-state", text + "\nsha256=0");
            }
        }
    }

    private void addDatabases() throws IOException {
        for (var pages : List.of(List.of(0), List.of(1), List.of(0, 1))) {
            addMeta("version", pages, meta -> sign(meta.putInt(20, 3)));
            addMeta("checksum format", pages, meta -> sign(meta.putLong(80, -2)));
        }
        addMeta("version with another checksum", List.of(0, 1), meta -> meta.putInt(20, 3));
        for (var version : List.of("3.8.0", "4.0.0", "later")) {
            var disk = new MemoryDisk();
            disk.setContent(Database.FILE, content(Database.FILE).toByteArray());
            try (var store = new BboltFormat().open(disk, Database.FILE, 1 << 20, Hints.NONE)) {
                var batch = new WriteBatch();
                batch.put(Bucket.META, Bytes.utf8("storageVersion"), Bytes.utf8(version));
                store.write(batch);
            }
            add("storage " + version, Database.FILE, Bytes.wrap(Objects.requireNonNull(disk.contentOf(Database.FILE))));
        }
    }

    private void addMeta(String what, List<Integer> pages, Consumer<ByteBuffer> change) {
        var bytes = content(Database.FILE).toByteArray();
        for (int page : pages) {
            change.accept(
                    ByteBuffer.wrap(bytes).slice(page * Database.PAGE_BYTES, 96).order(ByteOrder.LITTLE_ENDIAN));
        }
        add(what + " in meta pages " + pages, Database.FILE, Bytes.wrap(bytes));
    }

    /** Sets both FNV-1a checksums of a meta page. */
    private static void sign(ByteBuffer meta) {
        long hash = 0xcbf29ce484222325L;
        for (int at = 16; at <= 88; at++) {
            if (at == 72 || at == 88) {
                meta.putLong(at, hash);
            }
            hash = (hash ^ (meta.get(at) & 0xff)) * 0x100000001b3L;
        }
    }

    /** The checksum of a record does not cover its type. */
    private void addRecordTypes() {
        var frames = ByteBuffer.wrap(content(SEGMENT).toByteArray()).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; frames.getInt(at) != 0; at += (frames.getInt(at) + 15) & -8) {
            for (byte type : new byte[] {6, 127}) {
                var bytes = frames.array().clone();
                bytes[at + 9] = type;
                add("record type " + type + " at " + at, SEGMENT, Bytes.wrap(bytes));
            }
        }
    }

    private void addText(String file, String text) {
        add(file + " " + text, OWN.resolve(file), Bytes.utf8(text + "\n"));
    }

    /** Adds the change alone, and with a WAL or a database that this version cannot read at all. */
    private void add(String name, Path file, Bytes content) {
        for (var unreadable : List.of(file, SEGMENT, Database.FILE)) {
            var changed = new TreeMap<>(files);
            changed.put(unreadable, Bytes.utf8("?".repeat(10_000)));
            changed.put(file, content);
            variants.put(name + ", " + unreadable.getFileName(), changed);
        }
    }

    private Bytes content(Path file) {
        return Objects.requireNonNull(files.get(file));
    }
}
