// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/**
 * The place for the backups of a run, at {@link #URL}. While it is faulty, it is slow, is away for one member or for
 * all, loses answers, and makes objects long after their call has failed.
 */
final class SimTarget {
    static final String URL = "sim://backup";

    /** Shorter than the time for which a drill must remember that its parent has grown. */
    private static final long RECENT_NANOS = Duration.ofSeconds(10).toNanos();

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private long listings;

    /** The kinds of other clusters that use the target by mistake. */
    enum Guest {
        /** It has nothing to do with the backup, and must write nothing. */
        UNRELATED,
        /** It was restored from the backup. It may begin a timeline, unless it can see that its parent grows. */
        DRILL
    }

    /** Another cluster, and the timeline that was the last one when it started. */
    private record Visit(Machine machine, Guest kind, String parent) {}

    private final Run run;
    private final Dice dice;
    private final TreeMap<String, byte[]> objects = new TreeMap<>();

    /** The clusters that have written to each timeline, by their generation. */
    private final Map<String, Set<Integer>> writers = new HashMap<>();

    /** The end of an outage, by the name of the machine; the empty name stands for all. */
    private final Map<String, Long> outages = new HashMap<>();

    private @Nullable EventLoop loop;
    private @Nullable InstantSource clock;
    private final Set<String> guestTimelines = new HashSet<>();
    private @Nullable Visit visit;

    /** The last index of the parent that the guest has listed, and when that has last grown; -1 for never. */
    private long parentEnd;

    private long parentGrownNanos;

    /** The incarnations that ran when the clocks first stepped back. A later one finds that step in its WAL. */
    private final Map<Machine, Integer> beforeStepBack = new HashMap<>();

    private boolean overlapped;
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

    /** Checks from now on what the only member of another cluster writes. */
    void watch(Machine machine, Guest kind, String parent) {
        visit = new Visit(machine, kind, parent);
        parentEnd = -1;
        parentGrownNanos = -1;
    }

    void deleteGuestTimelines() {
        objects.keySet().removeIf(name -> guestTimelines.contains(timelineOf(name)));
    }

    /** Does what the operator is told to, if a late object of a lost cluster has made the histories overlap. */
    void deleteOverlappingTimelines() {
        if (overlapped) {
            objects.keySet().removeIf(name -> writers.containsKey(timelineOf(name)) && !isWrittenNow(timelineOf(name)));
        }
    }

    private static String timelineOf(String name) {
        return name.replaceAll("^timelines/|[/_].*", "");
    }

    private void changeAsGuest(Visit guest, String name, byte @Nullable [] content) {
        if (guest.kind == Guest.DRILL && content != null && name.startsWith("timelines/")) {
            guestTimelines.add(timelineOf(name));
            run.trace.count("timelines of drills");
            if (0 <= parentGrownNanos && run.simulation.nanos() - parentGrownNanos < RECENT_NANOS) {
                run.violation("backup", "a drill writes although its parent is being written: " + name);
            }
        }
        if (!guestTimelines.contains(timelineOf(name))) {
            run.violation("backup", "another cluster (" + guest.kind + ") has changed the backup: " + name);
        }
        objects.compute(name, (any, old) -> content);
    }

    private void listedByGuest(Visit guest, String directory) {
        var last = objects.lowerKey(directory + "0");
        if (directory.equals(guest.parent + "/log") && last != null && last.startsWith(directory)) {
            long end = Long.parseLong(last.substring(directory.length() + 1, last.indexOf('_')));
            parentGrownNanos = 0 <= parentEnd && parentEnd < end ? run.simulation.nanos() : parentGrownNanos;
            parentEnd = end;
        }
    }

    void clocksStepBack(List<Machine> machines) {
        machines.forEach(machine -> beforeStepBack.putIfAbsent(machine, machine.incarnation()));
    }

    /** Checks that a short step of the clocks is in no name of a chunk or a snapshot. */
    private void checkTime(String name, Machine writer) {
        var scenario = run.scenario;
        if (scenario.get(Scenario.BACKUP_MISTAKES) && !scenario.has(Fault.CLOCK_JUMP) && name.endsWith(".zst")) {
            // The time of a write may be as old as the run.
            var now = trueClock().instant();
            var time = name.split("_", -1)[1];
            if (TIME.format(now.plusSeconds(600)).compareTo(time) < 0
                    || (beforeStepBack.getOrDefault(writer, writer.incarnation()) == writer.incarnation()
                            && time.compareTo(TIME.format(now.minusNanos(run.simulation.nanos())
                                            .minusSeconds(600)))
                                    < 0)) {
                run.violation("backup", writer.name() + " has put a step of its clock into " + name);
            }
        }
    }

    private InstantSource trueClock() {
        if (clock == null) {
            clock = run.simulation.newEnvironment("true clock").clock();
        }
        return clock;
    }

    boolean isWrittenNow(String timeline) {
        return writers.getOrDefault(timeline, Set.of()).contains(generation);
    }

    /** Returns whether the current cluster has written to any timeline. */
    boolean isWrittenNow() {
        return writers.keySet().stream().anyMatch(this::isWrittenNow);
    }

    /** Returns how often objects were listed. */
    long listings() {
        return listings;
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
            public ObjectStore open(String url, PluginContext context) {
                return new Store(machine);
            }
        };
    }

    private void change(String name, int by, byte @Nullable [] content) {
        overlapped |= by != generation;
        var directory = name.substring(0, name.indexOf('/'));
        if (!directory.equals("timelines")) {
            var known = writers.computeIfAbsent(directory, any -> new HashSet<>());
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

        private Optional<Visit> guest() {
            return Optional.ofNullable(visit).filter(now -> now.machine.equals(machine));
        }

        private boolean fails(double probability) {
            return machine != null && guest().isEmpty() && faulty && dice.chance(probability);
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
                throw new IOException("the target is unreachable");
            }
        }

        @Override
        public void put(String name, Content content) throws IOException {
            reach(name.contains("/snapshots/") ? "kvorum-backup-snapshot" : "kvorum-backup-log");
            var out = new ByteArrayOutputStream();
            content.writeTo(out);
            if (name.endsWith(".do-not-use") && machine != null && !machine.mayFail()) {
                run.violation("backup", machine.name() + " has found a corrupt snapshot: " + out);
            }
            if (guest().isPresent()) {
                changeAsGuest(guest().get(), name, out.toByteArray());
                return;
            }
            if (machine != null) {
                checkTime(name, machine);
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
        public List<StoredObject> list(String directory, String after, int countMax) throws IOException {
            reach("kvorum-backup-log");
            listings++;
            guest().ifPresent(guest -> listedByGuest(guest, directory));
            int start = directory.length() + 1;
            return objects.subMap(directory + "/" + after, false, directory + "0", false).entrySet().stream()
                    .filter(object -> object.getKey().indexOf('/', start) < 0)
                    .limit(countMax)
                    .map(object -> new StoredObject(object.getKey().substring(start), object.getValue().length))
                    .toList();
        }

        @Override
        public List<String> directories(String parent) throws IOException {
            reach("kvorum-backup-read");
            var prefix = parent.isEmpty() ? "" : parent + "/";
            return objects.keySet().stream()
                    .filter(name -> name.startsWith(prefix) && 0 <= name.indexOf('/', prefix.length()))
                    .map(name -> name.substring(prefix.length(), name.indexOf('/', prefix.length())))
                    .distinct()
                    .toList();
        }

        @Override
        public void delete(String name) throws IOException {
            reach("kvorum-backup-snapshot");
            if (run.scenario.get(Scenario.BACKUP) == Scenario.Backup.LOCKED) {
                throw new AccessDeniedException(name);
            }
            guest().ifPresentOrElse(guest -> changeAsGuest(guest, name, null), () -> change(name, generation, null));
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
