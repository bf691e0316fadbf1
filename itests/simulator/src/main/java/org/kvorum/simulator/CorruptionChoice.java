// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.simulator.Corruption.Kind;

/**
 * Chooses corruption of one file that the member must notice, or that must do no harm. That is any corruption of any
 * file, except at the end of the log: a log that has lost its last records looks like one whose last write was
 * interrupted. So the last segment is changed only
 *
 * <ul>
 *   <li>before an entry that the database has applied, or
 *   <li>in one block, after which an entry, a hard state and one more record prove a later sync.
 * </ul>
 */
final class CorruptionChoice {
    private static final int SECTOR_BYTES = 512;
    private static final int ENTRY = 2;
    private static final int HARD_STATE = 3;
    private static final String DATABASE = "database";
    private static final String LOG = "log";
    private static final String OTHER = "other file";

    private final Dice dice;
    private final Map<Path, Bytes> files;
    private final Map<Path, Bytes> older;
    private final long applied;

    /** A record of the log; the index is that of an entry. */
    private record Frame(int start, long type, long index) {}

    /**
     * Looks at the files.
     *
     * @param older the files at an earlier time
     * @param inDatabase whether the member certainly continues from {@link Database#FILE}
     */
    CorruptionChoice(Dice dice, Map<Path, Bytes> files, Map<Path, Bytes> older, boolean inDatabase) throws IOException {
        this.dice = dice;
        this.files = files;
        this.older = older;
        var database = files.get(Database.FILE);
        this.applied = inDatabase && database != null ? new Database(database.toByteArray()).consistentIndex() : 0;
    }

    static String groupOf(Path path) {
        var name = path.toString();
        return path.endsWith("db") ? DATABASE : name.endsWith(".wal") ? LOG : OTHER;
    }

    /** Returns corruption of any file; empty if the dice have chosen one that is not possible. */
    Optional<Corruption> ofAnyFile(Kind kind) {
        var group = dice.oneOf(List.of(DATABASE, DATABASE, LOG, LOG, OTHER));
        var paths = files.keySet().stream()
                .filter(path -> groupOf(path).equals(group))
                .toList();
        if (paths.isEmpty()) {
            return Optional.empty();
        }
        var last = paths.get(paths.size() - 1);
        var path = dice.chance(0.5) ? last : dice.oneOf(paths);
        // A quarantine may contain further segments.
        boolean endsALog = group.equals(LOG)
                && paths.stream()
                        .noneMatch(other ->
                                Objects.equals(other.getParent(), path.getParent()) && other.compareTo(path) > 0);
        return of(kind, path).filter(corruption -> !endsALog || isBeforeTheEnd(corruption));
    }

    /** Returns corruption of this file; empty if there is no such file, or nothing would change. */
    Optional<Corruption> of(Kind kind, Path path) {
        var before = files.get(path);
        if (before == null) {
            return Optional.empty();
        }
        var after = switch (kind) {
            case MISSING_FILE -> null;
            case OLDER_FILE -> older.getOrDefault(path, before);
            case SHORT_FILE -> before.slice(0, dice.chance(0.2) ? 0 : dice.below(before.length()));
            case FLIPPED_BIT, LOST_WRITE, MISPLACED_WRITE -> inOneBlock(kind, path);
        };
        return before.equals(after) ? Optional.empty() : Optional.of(new Corruption(kind, path, before, after));
    }

    private Bytes inOneBlock(Kind kind, Path path) {
        var before = Objects.requireNonNull(files.get(path));
        var bytes = before.toByteArray();
        boolean database = path.equals(Database.FILE);
        int at = database && dice.chance(0.8) ? inUsedPage(bytes) : inUsedPart(bytes);
        int block = database && dice.chance(0.7) ? Database.PAGE_BYTES : SECTOR_BYTES;
        int start = at - at % block;
        int length = Math.min(block, bytes.length - start);
        var earlier = older.getOrDefault(path, Bytes.EMPTY);
        if (kind == Kind.FLIPPED_BIT) {
            bytes[at] = (byte) (bytes[at] ^ (1 << dice.below(Byte.SIZE)));
        } else if (kind == Kind.MISPLACED_WRITE) {
            System.arraycopy(bytes, dice.below(bytes.length - length + 1) / block * block, bytes, start, length);
        } else if (start + length <= earlier.length() && dice.chance(0.5)) {
            earlier.slice(start, start + length).copyTo(bytes, start);
        } else {
            Arrays.fill(bytes, start, start + length, (byte) 0);
        }
        return Bytes.wrap(bytes);
    }

    private int inUsedPart(byte[] bytes) {
        int used = bytes.length;
        while (1 < used && bytes[used - 1] == 0) {
            used--;
        }
        return dice.below(used);
    }

    /** Returns a position in a meta page or in a page of a tree, often in its header or its child pointers. */
    private int inUsedPage(byte[] bytes) {
        if (dice.chance(0.15)) {
            return dice.below(2) * Database.PAGE_BYTES + dice.below(Database.META_BYTES);
        }
        var pages = new Database(bytes).pages();
        var branches = pages.stream().filter(Database.Page::branch).toList();
        var page = dice.oneOf(branches.isEmpty() || dice.chance(0.75) ? pages : branches);
        int table = Database.HEADER_BYTES + page.count() * Database.ELEMENT_BYTES;
        return page.start() + dice.below(dice.chance(0.4) ? table : (1 + page.overflow()) * Database.PAGE_BYTES);
    }

    private boolean isBeforeTheEnd(Corruption corruption) {
        var frames = frames(corruption.before());
        int start = corruption.start();
        if (0 < applied && frames.stream().anyMatch(frame -> frame.index() == applied && start <= frame.start())) {
            return true;
        }
        var later = frames.stream()
                .filter(frame -> start / SECTOR_BYTES < frame.start() / SECTOR_BYTES)
                .dropWhile(frame -> frame.type() != ENTRY)
                .dropWhile(frame -> frame.type() != HARD_STATE);
        return corruption.kind().isInOneBlock() && 2 <= later.count();
    }

    private static List<Frame> frames(Bytes segment) {
        var numbers = segment.asByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
        var frames = new ArrayList<Frame>();
        int at = 0;
        try {
            while (at + Long.BYTES <= segment.length()) {
                long frame = numbers.getLong(at);
                int end = at + Long.BYTES + (int) frame;
                if ((int) frame <= 0 || segment.length() < end || hasEmptySector(segment, at + Long.BYTES, end)) {
                    break;
                }
                var record = segment.slice(at + Long.BYTES, end);
                long type = WireReader.findNumber(1, record);
                frames.add(new Frame(
                        at, type, type == ENTRY ? WireReader.findNumber(3, WireReader.findBytes(3, record)) : 0));
                at = end + (frame < 0 ? (int) (frame >>> 56) & 7 : 0);
            }
        } catch (WireFormatException torn) {
            return frames;
        }
        return frames;
    }

    /** Returns whether a power failure may have torn these bytes. */
    private static boolean hasEmptySector(Bytes segment, int from, int to) {
        for (int start = from; start < to; start += SECTOR_BYTES - start % SECTOR_BYTES) {
            int end = Math.min(to, start + SECTOR_BYTES - start % SECTOR_BYTES);
            if (segment.slice(start, end).equals(Bytes.wrap(new byte[end - start]))) {
                return true;
            }
        }
        return false;
    }
}
