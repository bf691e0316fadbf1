// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/**
 * The objects of one target, by their meaning. All work begins with {@link #timelines}, which checks the format
 * version. A listing fails with a {@link BackupException} if it has an unknown object. Thread-safe; all methods but
 * {@link #close} block.
 */
public final class Catalog implements AutoCloseable {
    private static final int PAGE = 1000;
    private static final String MERGED = ".merged";
    private static final Pattern MERGED_NAME = Pattern.compile("([^_]+)_(\\d{1,18})\\" + MERGED);

    /** The name of the object with the format version. A later version must add its own before any other change. */
    private static final String FORMAT = "format-1";

    private static final Pattern ANY_FORMAT = Pattern.compile("format-(\\d+).*");

    private final String url;
    private final PartSource parts;
    private final MemoryBudget memory;
    private final AtomicReference<@Nullable ObjectStore> store = new AtomicReference<>();
    private volatile boolean closed;

    /**
     * Checks the URL, but makes no call to the target.
     *
     * @throws BackupException if the URL is wrong
     */
    public Catalog(String url, PartSource parts) throws BackupException {
        this.url = url;
        this.parts = parts;
        this.memory = parts.part(Environment.class).memory();
        store.set(open());
    }

    private ObjectStore open() throws BackupException {
        var targets = parts.parts(BackupTarget.class);
        for (var target : targets) {
            if (url.startsWith(target.scheme() + ":")) {
                try {
                    return target.open(url, parts.part(Environment.class));
                } catch (IllegalArgumentException e) {
                    throw new BackupException(String.valueOf(e.getMessage()), e);
                }
            }
        }
        var schemes =
                targets.stream().map(target -> target.scheme() + "://").sorted().toList();
        throw new BackupException("the backup URL must start with " + String.join(" or ", schemes)
                + ", as in file:///mnt/backup; no other target type is installed");
    }

    private synchronized ObjectStore store() throws IOException {
        requireOpen();
        var current = store.get();
        if (current == null) {
            current = open();
            store.set(current);
            if (closed) {
                reset();
            }
        }
        return current;
    }

    MemoryBudget memory() {
        return memory;
    }

    public String url() {
        return url;
    }

    /** Fails after {@link #close}. Long work calls it between its steps. */
    public void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the backup was stopped");
        }
    }

    /** Returns whether the target is a directory, which a mount may replace at any time. */
    public boolean isDirectory() {
        return url.startsWith("file:");
    }

    /**
     * Returns all timelines, oldest first.
     *
     * @throws BackupException if the backup has a newer format
     */
    public List<TimelineName> timelines() throws IOException {
        var timelines = new ArrayList<TimelineName>();
        for (var name : index()) {
            if (!name.equals(FORMAT) && !MERGED_NAME.matcher(name).matches()) {
                var object = TimelineName.DIRECTORY + "/" + name;
                timelines.add(TimelineName.parse(name)
                        .filter(parsed -> parsed.object().equals(object))
                        .orElseThrow(() -> unknown(object)));
            }
        }
        return timelines;
    }

    /** Lists the directory of the timelines, and checks the format version. A backup without one has the first. */
    private List<String> index() throws IOException {
        var names = list(TimelineName.DIRECTORY, "").stream()
                .map(StoredObject::name)
                .toList();
        for (var name : names) {
            var format = ANY_FORMAT.matcher(name);
            if (format.matches() && !FORMAT.equals("format-" + format.group(1))) {
                throw new BackupException("the backup at " + url + " has format version " + format.group(1)
                        + ", but this version of Kvorum supports only format version 1; use a newer version of Kvorum");
            }
        }
        return names;
    }

    private BackupException unknown(String object) {
        return new BackupException("the backup at " + url + " has the unknown object " + object
                + ". If a newer version of Kvorum wrote it, use that version; otherwise move it out of the backup");
    }

    /** Writes the name of a new timeline, after the format version. */
    public void begin(TimelineName timeline) throws IOException {
        if (!index().contains(FORMAT)) {
            note(
                    TimelineName.DIRECTORY + "/" + FORMAT,
                    "The name of this object has the format version of the backup.");
        }
        note(timeline.object(), "This is a Kvorum backup. To inspect it, run: kvorumutl backup list");
    }

    /**
     * Writes the name of a timeline again, which a rule that deletes old files removes first. Does nothing unless the
     * rest of the timeline shows that the directory is mounted. A single object does not: it may have been written just
     * as the mount was lost.
     */
    public boolean renew(TimelineName timeline) throws IOException {
        var rest = contents(timeline);
        boolean mounted = rest.snapshots().stream()
                        .anyMatch(snapshot -> !snapshot.marks().isEmpty())
                || rest.chunks().stream()
                        .limit(1)
                        .anyMatch(first -> 1 < rest.chain(first.first() - 1).size())
                || (directories(false).containsAll(List.of(TimelineName.DIRECTORY, timeline.id()))
                        && timelines().isEmpty()
                        && store().directories(timeline.id()).containsAll(List.of("log", "snapshots")));
        if (mounted) {
            begin(timeline);
        }
        return mounted;
    }

    /** Checks that the target still has the known format, and the timeline with whose id a name begins. */
    public void requireTimeline(String name) throws IOException {
        if (timelines().stream().noneMatch(timeline -> name.startsWith(timeline.id()))) {
            throw new BackupException(
                    "the timeline of this member is missing in " + url + "; check that the target is mounted");
        }
    }

    /** Checks that the directory of a timeline has nothing beside its snapshots and its log. */
    public void requireKnownLayout(TimelineName timeline) throws IOException {
        var names = new ArrayList<>(store().directories(timeline.id()));
        names.removeAll(List.of("log", "snapshots"));
        names.removeIf(name -> name.startsWith("."));
        list(timeline.id(), "").forEach(object -> names.add(object.name()));
        if (!names.isEmpty()) {
            throw unknown(timeline.id() + "/" + names.get(0));
        }
    }

    /**
     * Like {@link #timelines}, with those of which only the directory is left. A lifecycle rule of the object store
     * deletes the oldest first.
     *
     * @param mustExist whether a missing target is an error; otherwise it has no timelines
     */
    public List<TimelineName> timelinesAndDirectories(boolean mustExist) throws IOException {
        var directories = directories(mustExist);
        var all = new TreeMap<String, TimelineName>();
        timelines().forEach(timeline -> all.put(timeline.id(), timeline));
        for (var directory : directories) {
            var timeline = TimelineName.ofDirectory(directory).filter(_ -> !all.containsKey(directory));
            if (timeline.isPresent()
                    && (!snapshots(timeline.get()).isEmpty()
                            || head(timeline.get()).isPresent())) {
                all.put(directory, timeline.get());
            }
        }
        return List.copyOf(all.values());
    }

    private List<String> directories(boolean mustExist) throws IOException {
        try {
            return store().directories("");
        } catch (NoSuchFileException e) {
            if (mustExist) {
                throw new BackupException(
                        "the backup target " + url
                                + " does not exist. Check the URL, and that the directory is mounted;"
                                + " for a new backup, create it",
                        e);
            }
            return List.of();
        }
    }

    /** Returns the ids of the timelines that another one replaces, with the log index up to which that holds. */
    public Map<String, Long> merged() throws IOException {
        var merged = new HashMap<String, Long>();
        for (var name : index()) {
            var mark = MERGED_NAME.matcher(name);
            if (mark.matches()) {
                merged.merge(mark.group(1), Long.parseLong(mark.group(2)), Math::max);
            }
        }
        return merged;
    }

    /** Writes a mark for {@link #merged}. */
    public void noteMerged(TimelineName timeline, long index) throws IOException {
        note(
                TimelineName.DIRECTORY + "/" + ObjectNames.join(timeline.id(), index) + MERGED,
                "A later timeline contains the same log entries.");
    }

    /** Returns the snapshots of a timeline, oldest first. */
    public List<StoredSnapshot> snapshots(TimelineName timeline) throws IOException {
        var objects = list(timeline.snapshotDirectory(), "");
        var snapshots = new ArrayList<StoredSnapshot>();
        for (int i = 0; i < objects.size(); i++) {
            var object = objects.get(i);
            var directory = timeline.snapshotDirectory() + "/";
            var unmarked = StoredSnapshot.MARK.matcher(object.name()).replaceFirst("");
            var name = SnapshotName.parse(unmarked)
                    .filter(parsed -> parsed.in(timeline).equals(directory + unmarked))
                    .orElseThrow(() -> unknown(directory + object.name()));
            if (unmarked.equals(object.name())) {
                var marks = objects.subList(i + 1, objects.size()).stream()
                        .map(StoredObject::name)
                        .takeWhile(mark -> mark.startsWith(object.name()))
                        .map(mark -> mark.substring(object.name().length()));
                snapshots.add(new StoredSnapshot(timeline, name, object.sizeBytes(), marks.toList()));
            }
        }
        return snapshots;
    }

    /** Returns the given snapshots with the chunks that end at an index or later. */
    public Contents contents(TimelineName timeline, List<StoredSnapshot> snapshots, long fromIndex) throws IOException {
        var chunks = new ArrayList<ChunkName>();
        var truncated = new ArrayList<ChunkName>();
        for (var object : list(timeline.logDirectory(), ObjectNames.index(fromIndex))) {
            var name = chunk(timeline, object);
            (name.sizeBytes() == object.sizeBytes() ? chunks : truncated).add(name);
        }
        return new Contents(timeline, snapshots, chunks, truncated);
    }

    private ChunkName chunk(TimelineName timeline, StoredObject stored) throws BackupException {
        var object = timeline.logDirectory() + "/" + stored.name();
        return ChunkName.parse(stored.name())
                .filter(parsed -> parsed.in(timeline).equals(object))
                .orElseThrow(() -> unknown(object));
    }

    /** Returns all objects of a timeline. */
    public Contents contents(TimelineName timeline) throws IOException {
        return contents(timeline, snapshots(timeline), 0);
    }

    /** Returns the last chunk of a timeline. Lists only the chunks since its newest snapshot, if there are any. */
    public Optional<ChunkName> head(TimelineName timeline) throws IOException {
        var snapshots = snapshots(timeline);
        long from = snapshots.isEmpty() ? 0 : snapshots.getLast().at().index();
        var head = contents(timeline, snapshots, from).head();
        return head.isPresent() || from == 0
                ? head
                : contents(timeline, snapshots, 0).head();
    }

    /** Returns whether the directory of the timeline with this id has a chunk. */
    public boolean hasChunks(String id) throws IOException {
        var timeline = TimelineName.ofDirectory(id);
        return timeline.isPresent() && head(timeline.get()).isPresent();
    }

    /** Deletes the chunks that end before an index, oldest first. Returns their number. */
    public int deleteChunks(TimelineName timeline, long beforeIndex) throws IOException {
        int count = 0;
        var directory = timeline.logDirectory();
        for (var page = store().list(directory, "", PAGE);
                !page.isEmpty();
                page = store().list(directory, page.getLast().name(), PAGE)) {
            for (var object : page) {
                if (!isHidden(object)) {
                    if (beforeIndex <= chunk(timeline, object).last().index()) {
                        return count;
                    }
                    delete(directory + "/" + object.name());
                    count++;
                }
            }
        }
        return count;
    }

    private List<StoredObject> list(String directory, String after) throws IOException {
        var all = new ArrayList<StoredObject>();
        var page = store().list(directory, after, PAGE);
        all.addAll(page);
        while (page.size() == PAGE) {
            page = store().list(directory, page.get(PAGE - 1).name(), PAGE);
            all.addAll(page);
        }
        all.removeIf(Catalog::isHidden);
        return all;
    }

    /** No version writes such names, but file systems and tools do. */
    private static boolean isHidden(StoredObject object) {
        return object.name().startsWith(".");
    }

    /** Writes an object, and returns its size. */
    long put(String object, ObjectStore.Content content) throws IOException {
        var size = new AtomicLong();
        store().put(
                        object,
                        target -> content.writeTo(new FilterOutputStream(target) {
                            @Override
                            public void write(byte[] bytes, int offset, int length) throws IOException {
                                out.write(bytes, offset, length);
                                size.addAndGet(length);
                            }
                        }));
        return size.get();
    }

    /** Writes an object that counts by its name alone: a timeline or a mark. */
    public void note(String object, String sentence) throws IOException {
        put(object, out -> out.write((sentence + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    InputStream get(String object) throws IOException {
        try {
            return store().get(object);
        } catch (NoSuchFileException e) {
            throw new CorruptObjectException(object, "is missing", e);
        }
    }

    public void delete(String object) throws IOException {
        store().delete(object);
    }

    /** Drops the connections after a failure. The next call looks up the target again: its bundle may be new. */
    public void reset() {
        var old = store.getAndSet(null);
        if (old != null) {
            old.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        reset();
    }
}
