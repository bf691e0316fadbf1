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
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.store.BackupTarget;
import org.kvorum.api.backup.store.ObjectStore;
import org.kvorum.api.backup.store.StoredObject;
import org.kvorum.api.env.Environment;

/** The objects of one target, by their meaning. Thread-safe; all methods but {@link #close} block. */
public final class Catalog implements AutoCloseable {
    private static final int PAGE = 1000;
    private static final String MERGED = ".merged";

    private final String url;
    private final PartSource parts;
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

    public String url() {
        return url;
    }

    /** Fails after {@link #close}. Long work calls it between its steps. */
    public void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the backup was stopped");
        }
    }

    /** Returns all timelines, oldest first. */
    public List<TimelineName> timelines() throws IOException {
        return list(TimelineName.DIRECTORY, "").stream()
                .flatMap(object -> TimelineName.parse(object.name()).stream())
                .toList();
    }

    /**
     * Like {@link #timelines}, with those of which only the directory is left. A lifecycle rule of the object store
     * deletes the oldest first.
     */
    public List<TimelineName> timelinesAndDirectories() throws IOException {
        var all = new TreeMap<String, TimelineName>();
        timelines().forEach(timeline -> all.put(timeline.id(), timeline));
        for (var directory : store().directories()) {
            var timeline = TimelineName.ofDirectory(directory).filter(any -> !all.containsKey(directory));
            if (timeline.isPresent()
                    && (!snapshots(timeline.get()).isEmpty()
                            || head(timeline.get()).isPresent())) {
                all.put(directory, timeline.get());
            }
        }
        return List.copyOf(all.values());
    }

    /**
     * Returns the ids of the timelines whose log is a part of another one, with the log index up to which that holds.
     */
    public Map<String, Long> merged() throws IOException {
        var merged = new HashMap<String, Long>();
        for (var object : list(TimelineName.DIRECTORY, "")) {
            ObjectNames.parse(object.name(), MERGED, 2, field -> Map.entry(field.get(0), Long.parseLong(field.get(1))))
                    .ifPresent(mark -> merged.merge(mark.getKey(), mark.getValue(), Math::max));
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
            var name = SnapshotName.parse(object.name());
            if (name.isPresent()) {
                var marks = objects.subList(i + 1, objects.size()).stream()
                        .map(StoredObject::name)
                        .takeWhile(mark -> mark.startsWith(object.name()))
                        .map(mark -> mark.substring(object.name().length()));
                snapshots.add(new StoredSnapshot(timeline, name.get(), object.sizeBytes(), marks.toList()));
            }
        }
        return snapshots;
    }

    /** Returns the given snapshots with the chunks that end at an index or later. */
    public Contents contents(TimelineName timeline, List<StoredSnapshot> snapshots, long fromIndex) throws IOException {
        var chunks = new ArrayList<ChunkName>();
        var truncated = new ArrayList<ChunkName>();
        for (var object : list(timeline.logDirectory(), ObjectNames.index(fromIndex))) {
            ChunkName.parse(object.name())
                    .ifPresent(name -> (name.sizeBytes() == object.sizeBytes() ? chunks : truncated).add(name));
        }
        return new Contents(timeline, snapshots, chunks, truncated);
    }

    /** Returns all objects of a timeline. */
    public Contents contents(TimelineName timeline) throws IOException {
        return contents(timeline, snapshots(timeline), 0);
    }

    /** Returns the last chunk of a timeline. Lists only the chunks since its newest snapshot, if there are any. */
    public Optional<ChunkName> head(TimelineName timeline) throws IOException {
        var snapshots = snapshots(timeline);
        long from = snapshots.isEmpty()
                ? 0
                : snapshots.get(snapshots.size() - 1).at().index();
        var head = contents(timeline, snapshots, from).head();
        return head.isPresent() || from == 0
                ? head
                : contents(timeline, snapshots, 0).head();
    }

    /** Deletes the chunks that end before an index, oldest first. Returns their number. */
    public int deleteChunks(TimelineName timeline, long beforeIndex) throws IOException {
        int count = 0;
        var directory = timeline.logDirectory();
        for (var page = store().list(directory, "", PAGE);
                !page.isEmpty();
                page = store().list(directory, page.get(page.size() - 1).name(), PAGE)) {
            for (var object : page) {
                var name = ChunkName.parse(object.name());
                if (name.isPresent()) {
                    if (beforeIndex <= name.get().last().index()) {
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
        return all;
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
