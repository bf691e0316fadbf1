// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.member.StartException;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StoreDirectory;
import org.kvorum.support.DataFormat;
import org.kvorum.support.SmallFiles;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the file {@code member/kvorum/engine}, which names the storage engine that holds the data of a
 * member. An engine switch takes effect when it replaces this file. At later starts, the file overrides
 * {@code --storage-engine}. All methods block.
 */
public final class EngineRecord {
    private static final Logger LOG = LoggerFactory.getLogger(EngineRecord.class);

    /** The storage engine that works on the database of etcd in place. */
    public static final String ENGINE_OF_ETCD = "bbolt";

    static final String FILE = "engine";

    /** The second word in the file if an etcd has bootstrapped the data directory. */
    private static final String BOOTSTRAPPED_BY_ETCD = "etcd";

    private static final String IN_MAKING = FILE + ".tmp";
    private static final int BYTES_MAX = 1024;

    private final Disk disk;
    private final Path directory;

    public EngineRecord(Disk disk, Path ownDirectory) {
        this.disk = disk;
        this.directory = ownDirectory;
    }

    /**
     * The file may name either engine after a crash, because the directory could not be synced. So the member must stop
     * and delete neither store.
     */
    static final class Uncertain extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        Uncertain(IOException cause) {
            super("cannot determine which storage engine holds the data: " + cause.getMessage(), cause);
        }
    }

    /**
     * Returns the engine with which the member must be started: the one that holds its data, or the configured one if
     * there is no data.
     *
     * @throws StartException if the directory cannot be read
     */
    public static String engineOf(Disk disk, MemberSettings settings) {
        var record = new EngineRecord(disk, new ServerSettings(settings).ownDirectory());
        try {
            new DataFormat(record.directory).requireSupported(disk);
            var configured = settings.get(Setting.STORAGE_ENGINE);
            return record.isRestored() ? configured : record.engineOfData().orElse(configured);
        } catch (IOException e) {
            throw new StartException(
                    "cannot open --data-dir " + settings.get(Setting.DATA_DIR) + ": " + FileFailure.text(e), e);
        }
    }

    /** Logs the missing storage engine, and why the member needs it. */
    public static void warnOfMissing(Disk disk, MemberSettings settings, List<String> installed) {
        var name = engineOf(disk, settings);
        var configured = settings.get(Setting.STORAGE_ENGINE);
        var line = LOG.atWarn().addKeyValue("storage-engine", name).addKeyValue("installed-storage-engines", installed);
        if (name.equals(configured)) {
            line.log("waiting for a bundle that provides the storage engine");
        } else {
            line.addKeyValue("configured-storage-engine", configured)
                    .addKeyValue(
                            "hint",
                            "add the plugin of the engine; if there is none, start a version of Kvorum that has the"
                                    + " engine and run 'storage switch bbolt', or replace this member")
                    .log("waiting for a bundle that provides the storage engine: it holds the data of this member,"
                            + " regardless of --storage-engine");
        }
    }

    public Path path() {
        return directory.resolve(FILE);
    }

    /** Returns the file that a restore leaves, until the first start has chosen the engine. */
    public Path restoredMark() {
        return directory.resolve("restored");
    }

    /** Returns whether no member of Kvorum has run on the restored data yet. */
    public boolean isRestored() throws IOException {
        return disk.exists(restoredMark()) && !disk.exists(path());
    }

    /** Returns the engine in the file, or empty if there is no file. */
    public Optional<String> read() throws IOException {
        if (!disk.exists(path())) {
            return Optional.empty();
        }
        var words = words();
        if (words[0].isEmpty()) {
            throw new UnsupportedFormatException(
                    path(), "it is empty (if you know the storage engine, write the name into it)");
        }
        if (words.length == 2 && !words[1].equals(BOOTSTRAPPED_BY_ETCD)) {
            throw new UnsupportedFormatException(path(), "it has more than the name of a storage engine");
        }
        return Optional.of(words[0]);
    }

    private String[] words() throws IOException {
        return SmallFiles.read(disk, path(), BYTES_MAX).strip().split("\\s+", 2);
    }

    /**
     * Returns whether the data directory is that of an etcd, which may open it again. This ends with the first engine
     * switch.
     */
    public boolean isBootstrappedByEtcd() throws IOException {
        return disk.exists(path()) && words().length == 2 && words()[1].equals(BOOTSTRAPPED_BY_ETCD);
    }

    /** Writes the file for the data directory of an etcd. */
    public void writeBootstrappedByEtcd() throws IOException {
        write(ENGINE_OF_ETCD + " " + BOOTSTRAPPED_BY_ETCD);
    }

    /** Replaces the file durably. After an exception, the file is unchanged, except if it is {@link Uncertain}. */
    public void write(String engine) throws IOException {
        var making = directory.resolve(IN_MAKING);
        disk.delete(making);
        try (var file = disk.openForWriting(making)) {
            file.write(ByteBuffer.wrap((engine + "\n").getBytes(StandardCharsets.UTF_8)), 0);
            file.sync();
        }
        disk.rename(making, path());
        try {
            disk.syncDirectory(directory);
        } catch (IOException e) {
            throw new Uncertain(e);
        }
    }

    /**
     * Returns the engine that holds the data: the one in the file, or that of the only store in the directory. Empty if
     * there is no data yet.
     */
    public Optional<String> engineOfData() throws IOException {
        var recorded = read();
        if (recorded.isPresent()) {
            return recorded;
        }
        var engines = new TreeSet<>(marked().values());
        if (disk.exists(EngineStores.databaseOfEtcd(directory))) {
            engines.add(ENGINE_OF_ETCD);
        }
        return engines.size() == 1 ? Optional.of(engines.first()) : Optional.empty();
    }

    /** Returns the store directories and the engines that have marked them. */
    Map<String, String> marked() throws IOException {
        var marked = new HashMap<String, String>();
        for (var name : disk.list(directory)) {
            var marker = directory.resolve(name).resolve(StoreDirectory.MARKER);
            if (disk.exists(marker)) {
                marked.put(
                        name, SmallFiles.read(disk, marker, BYTES_MAX).strip().split(" ", 2)[0]);
            }
        }
        return marked;
    }

    /** Returns the store directories of other engines, complete or not. */
    public List<String> directoriesOfOthers(String engine, List<String> engines) throws IOException {
        var others = new ArrayList<String>();
        var marked = marked();
        for (var name : disk.list(directory)) {
            if (EngineStores.isOf(engine, name)) {
                continue;
            }
            var mark = marked.get(name);
            boolean otherMark = mark != null && !mark.equals(engine);
            boolean otherName = mark == null && engines.stream().anyMatch(other -> EngineStores.isOf(other, name));
            if (otherMark || otherName) {
                others.add(name);
            }
        }
        return others;
    }
}
