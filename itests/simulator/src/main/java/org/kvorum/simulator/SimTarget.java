// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.store.BackupTarget;
import org.kvorum.api.backup.store.ObjectStore;
import org.kvorum.api.backup.store.StoredObject;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;

/**
 * The place for the backups of a run, at {@link #URL}. While it is faulty, it is slow, is away for one member or for
 * all, loses answers, and makes objects long after their call has failed.
 */
final class SimTarget {
    static final String URL = "sim://backup";

    private final Run run;
    private final Dice dice;
    private final TreeMap<String, byte[]> objects = new TreeMap<>();

    /** The clusters that have written to each timeline, by their generation. */
    private final Map<String, Set<Integer>> writers = new HashMap<>();

    /** The end of an outage, by the name of the machine; the empty name stands for all. */
    private final Map<String, Long> outages = new HashMap<>();

    private @Nullable EventLoop loop;
    private boolean faulty;
    private int generation;

    SimTarget(Run run) {
        this.run = run;
        this.dice = new Dice(run.scenario.seed(), "target");
    }

    void setFaulty(boolean now) {
        faulty = now;
        outages.clear();
    }

    /** Declares that another cluster writes from now on. */
    void nextGeneration() {
        generation++;
    }

    /** Makes the target unreachable for a machine, or for all if the name is empty. */
    void goAway(String machine, Duration duration) {
        run.trace.add(() -> "the target is away for " + duration + " " + machine);
        outages.put(machine, run.simulation.nanos() + duration.toNanos());
    }

    boolean isWrittenNow(String timeline) {
        return writers.getOrDefault(timeline, Set.of()).contains(generation);
    }

    /** Returns all objects by name; a test may change them. */
    Map<String, byte[]> objects() {
        return objects;
    }

    /** Returns the target as a machine sees it; without faults if there is none. */
    BackupTarget seenBy(@Nullable Machine machine) {
        return new BackupTarget() {
            @Override
            public String scheme() {
                return "sim";
            }

            @Override
            public ObjectStore open(String url, Environment environment) {
                return new Store(machine);
            }
        };
    }

    private void change(String name, int by, byte @Nullable [] content) {
        var folder = name.substring(0, name.indexOf('/'));
        if (!folder.equals("timelines")) {
            var known = writers.computeIfAbsent(folder, any -> new HashSet<>());
            if (known.add(by) && known.size() > 1 && run.scenario.get(Scenario.DISASTER) == Scenario.Disaster.RESTORE) {
                run.violation("backup", "a restored cluster has changed the old backup: " + name);
            }
        }
        run.trace.add(() -> "the target " + (content == null ? "deletes " : "stores ") + name);
        var old = content == null ? objects.remove(name) : objects.put(name, content);
        if (content == null) {
            run.trace.count("objects of the backup deleted");
        } else if (old != null && !Arrays.equals(old, content)) {
            run.violation("backup", "an object was overwritten with another content: " + name);
        }
    }

    private void later(Runnable change) {
        if (loop == null) {
            loop = run.simulation
                    .newEnvironment("target")
                    .newEventLoop("target", cause -> run.violation("simulator", World.stack(cause)));
        }
        loop.schedule(dice.millis(10, 4000), change);
    }

    private final class Store implements ObjectStore {
        private final @Nullable Machine machine;
        private boolean closed;

        Store(@Nullable Machine machine) {
            this.machine = machine;
        }

        private boolean fails(double probability) {
            return machine != null && faulty && dice.chance(probability);
        }

        private void reach(String loopName) throws IOException {
            if (closed) {
                throw new IOException("closed");
            }
            if (machine == null) {
                return;
            }
            if (fails(0.005)) {
                goAway(dice.chance(0.5) ? "" : machine.name(), dice.millis(500, 12_000));
            }
            if (fails(0.03)) {
                machine.stallLoop(loopName, dice.millis(10, 3000));
            }
            long end = Math.max(outages.getOrDefault("", 0L), outages.getOrDefault(machine.name(), 0L));
            if (run.simulation.nanos() < end || fails(0.03)) {
                throw new IOException("the target does not answer");
            }
        }

        @Override
        public void put(String name, Content content) throws IOException {
            reach(name.contains("/images/") ? "kvorum-backup-image" : "kvorum-backup-log");
            var out = new ByteArrayOutputStream();
            content.writeTo(out);
            if (name.endsWith(".do-not-use") && machine != null && !machine.mayFail()) {
                run.violation("backup", machine.name() + " has found a damaged image: " + out);
            }
            int by = generation;
            if (fails(0.05)) {
                run.trace.count("objects that arrive late");
                later(() -> change(name, by, out.toByteArray()));
                throw new IOException("timeout");
            }
            change(name, by, out.toByteArray());
            if (fails(0.05)) {
                run.trace.count("lost answers of the target");
                throw new IOException("connection reset");
            }
        }

        @Override
        public InputStream get(String name) throws IOException {
            reach("kvorum-backup-read");
            var content = objects.get(name);
            if (content == null) {
                throw new NoSuchFileException(name);
            }
            return new ByteArrayInputStream(content);
        }

        @Override
        public List<StoredObject> list(String folder, String after, int countMax) throws IOException {
            reach("kvorum-backup-log");
            int start = folder.length() + 1;
            return objects.subMap(folder + "/" + after, false, folder + "0", false).entrySet().stream()
                    .limit(countMax)
                    .map(object -> new StoredObject(object.getKey().substring(start), object.getValue().length))
                    .toList();
        }

        @Override
        public List<String> folders() throws IOException {
            reach("kvorum-backup-read");
            return objects.keySet().stream()
                    .map(name -> name.substring(0, name.indexOf('/')))
                    .distinct()
                    .toList();
        }

        @Override
        public void delete(String name) throws IOException {
            reach("kvorum-backup-image");
            if (run.scenario.get(Scenario.BACKUP) == Scenario.Backup.LOCKED) {
                throw new AccessDeniedException(name);
            }
            change(name, generation, null);
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
