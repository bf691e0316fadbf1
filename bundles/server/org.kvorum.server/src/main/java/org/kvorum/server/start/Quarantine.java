// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineStores;
import org.kvorum.server.state.ReceivedDatabases;
import org.kvorum.server.times.TimesFile;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.support.DataFormat;
import org.kvorum.support.SmallFiles;

/**
 * Quarantines corrupt files in {@code <data-dir>/quarantine/<number>-<time>}. Only old corrupt stores are deleted. Data
 * is doubtful if it may have writes that the cluster lacks. All methods block, and the member must not run.
 */
public record Quarantine(Environment environment, ServerSettings options) {
    private static final int KEPT = 2;

    /** Marks a directory with doubtful data. */
    private static final String KEEP = "KEEP";

    private static final Pattern NAME = Pattern.compile("\\d{6}-.*");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The files of the member's own directory that do not belong to a store. */
    private static final Set<String> NOT_OF_THE_STORE =
            Set.of(Bootstrap.LOCK_FILE, "engine", TimesFile.NAME, DataFormat.NAME);

    /**
     * What stays there in any case: the state of the repair, the {@link ForcedFile}, settings that were changed at run
     * time, the socket of the shell, and caches.
     */
    private static final Pattern STAYING = Pattern.compile("events|repair-state|forced|config|shell|cache-.*");

    /** Makes a change while other processes are kept out of the data directory. */
    public <T> T locked(RecoveringMember.LockedStep<T> change) throws IOException {
        options.format().requireSupported(disk());
        disk().createDirectories(options.ownDirectory());
        var lock = disk().lock(options.ownDirectory().resolve(Bootstrap.LOCK_FILE));
        try (lock) {
            return change.run();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot unlock " + options.dataDirectory(), e);
        }
    }

    /** Moves all data, and returns the directory. The log goes first: a member must never start on it again. */
    public Path moveAll(boolean doubtful) throws IOException {
        var directory = newDirectory(doubtful);
        if (!options.get(Setting.WAL_DIR).isEmpty()) {
            moveLog(directory);
        }
        move(options.memberDirectory(), directory.resolve("member"));
        var moved = MemberSettings.ownDirectory(directory);
        for (var name : disk().list(moved)) {
            if (STAYING.matcher(name).matches()) {
                disk().createDirectories(options.ownDirectory());
                move(moved.resolve(name), options.ownDirectory().resolve(name));
            }
        }
        return directory;
    }

    /**
     * Moves the stores, their snapshots and the received databases, and returns the directory.
     *
     * @param keptIndex the index of a received database that stays; 0 for none
     */
    public Path moveStore(long keptIndex, boolean doubtful) throws IOException {
        // A store that differs from the others may be intact, and belong to another history.
        var directory =
                newDirectory((doubtful && hasStore()) || disk().exists(new FindingFile(disk(), options).path()));
        for (var name : disk().list(options.snapDirectory())) {
            if (name.equals("db") || (name.endsWith(".db") && !name.equals(ReceivedDatabases.name(keptIndex)))) {
                move(options.snapDirectory().resolve(name), directory.resolve(name));
            }
        }
        for (var name : disk().list(options.ownDirectory())) {
            if (!NOT_OF_THE_STORE.contains(name) && !STAYING.matcher(name).matches()) {
                move(options.ownDirectory().resolve(name), directory.resolve(name));
            }
        }
        return directory;
    }

    /**
     * Returns the names, sizes and first bytes of the files that decide how a member starts. It changes when a volume
     * is mounted or unmounted, or a file is put back.
     *
     * @param withLog whether to include the segments of the WAL
     */
    public List<String> inventory(boolean withLog) throws IOException {
        var paths = new ArrayList<>(List.of(
                options.snapDirectory().resolve("db"),
                options.format().path(),
                new EngineRecord(disk(), options.ownDirectory()).path(),
                new FindingFile(disk(), options).path()));
        var log = options.wal().walDirectory();
        var segments =
                disk().list(log).stream().filter(name -> name.endsWith(".wal")).toList();
        if (withLog) {
            segments.forEach(name -> paths.add(log.resolve(name)));
        }
        // A member that votes appends to its WAL, but deletes no segment.
        var found = new ArrayList<>(segments.subList(0, Math.min(1, segments.size())));
        for (var path : paths) {
            var size = disk().sizeBytes(path);
            if (size.isPresent()) {
                found.add(path + " " + size.getAsLong() + " " + head(path).hashCode());
            }
        }
        return found;
    }

    /** Returns the directories with doubtful data. The member may run. */
    public List<Path> doubtful() throws IOException {
        var found = new ArrayList<Path>();
        for (var name : disk().list(parent())) {
            if (NAME.matcher(name).matches()
                    && disk().exists(parent().resolve(name).resolve(KEEP))) {
                found.add(parent().resolve(name));
            }
        }
        return found;
    }

    /** The files of two volumes often have the same names and sizes. Their IDs and meta pages differ. */
    private ByteBuffer head(Path path) throws IOException {
        var head = ByteBuffer.allocate(8192);
        try (var file = disk().openForReading(path)) {
            var _ = file.read(head, 0);
        }
        return head.flip();
    }

    private boolean hasStore() throws IOException {
        // The other engines have a directory.
        for (var name : disk().list(options.ownDirectory())) {
            if (!STAYING.matcher(name).matches()
                    && disk().sizeBytes(options.ownDirectory().resolve(name)).isEmpty()) {
                return true;
            }
        }
        return 0
                < disk().sizeBytes(EngineStores.databaseOfEtcd(options.ownDirectory()))
                        .orElse(0);
    }

    /**
     * Moves the segments inside {@code --wal-dir}, which may be a mount point or a link. The oldest goes first: after a
     * crash, a WAL without its newest segments would look intact.
     */
    private void moveLog(Path directory) throws IOException {
        var log = options.wal().walDirectory();
        var target = log.resolve("quarantine").resolve(directory.getFileName());
        for (var name : disk().list(log)) {
            if (name.endsWith(".wal") || name.endsWith(".wal.broken")) {
                disk().createDirectories(target);
                disk().syncDirectory(log);
                disk().syncDirectory(Objects.requireNonNull(target.getParent()));
                move(log.resolve(name), target.resolve(name));
            }
        }
    }

    private Path parent() {
        return options.dataDirectory().resolve("quarantine");
    }

    private void move(Path from, Path to) throws IOException {
        disk().rename(from, to);
        disk().syncDirectory(Objects.requireNonNull(to.toAbsolutePath().getParent()));
        disk().syncDirectory(Objects.requireNonNull(from.toAbsolutePath().getParent()));
    }

    /** Creates the next directory. Numbers give the order, because the clock may jump. */
    private Path newDirectory(boolean doubtful) throws IOException {
        var parent = parent();
        var used = new ArrayList<String>();
        int number = 1;
        for (var name : disk().list(parent)) {
            if (NAME.matcher(name).matches()) {
                number = Integer.parseInt(name.substring(0, name.indexOf('-'))) + 1;
                if (disk().list(parent.resolve(name)).stream().allMatch(KEEP::equals)) {
                    // An attempt that has failed must not push out real data.
                    EngineStores.deleteRecursively(disk(), parent.resolve(name));
                } else if (Collections.disjoint(disk().list(parent.resolve(name)), Set.of(KEEP, "member"))) {
                    // A whole member directory always has intact files.
                    used.add(name);
                }
            }
        }
        for (var name : used.subList(0, Math.max(0, used.size() + 1 - KEPT))) {
            EngineStores.deleteRecursively(disk(), parent.resolve(name));
        }
        var directory = parent.resolve(String.format(
                Locale.ROOT, "%06d-%s", number, TIME.format(environment.clock().instant())));
        disk().createDirectories(directory);
        if (doubtful) {
            SmallFiles.replace(
                    disk(),
                    directory.resolve(KEEP),
                    "This data may contain writes that the cluster does not have. It is never deleted"
                            + " automatically.\n");
            disk().syncDirectory(directory);
        }
        disk().syncDirectory(parent);
        disk().syncDirectory(options.dataDirectory());
        return directory;
    }

    private Disk disk() {
        return environment.disk();
    }
}
