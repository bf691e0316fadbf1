// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.env.CpuDelays;

/** Reads the scheduler statistics and the cgroups of Linux, and the garbage collectors of the JVM. */
final class SystemCpuDelays implements CpuDelays {
    /** Requests do not wait for other threads, such as those of the JIT compiler. */
    private static final String OWN_THREAD = "kvorum-";

    /** Since the last call, an idle process has used fewer clock ticks of 10 ms, and this thread has waited less. */
    private static final long IDLE_TICKS = 8, IDLE_WAIT_NANOS = 10_000_000;

    private static final int SKIPS_MAX = 10;

    private final Path root;
    private final List<Total> ofKernel = new ArrayList<>();
    private long cpuTicks;
    private long waitNanos;
    private int skips = SKIPS_MAX;

    /** Whether a thread is one of Kvorum's, by its id. */
    private Map<String, Boolean> own = Map.of();

    /** Creates a reader of the {@code proc} and {@code sys} below a directory. */
    SystemCpuDelays(Path root) {
        this.root = root;
    }

    @Override
    public List<Total> read() {
        if (!isIdle() || SKIPS_MAX < ++skips) {
            skips = 0;
            ofKernel.clear();
            readThreads(ofKernel);
            readCgroups(ofKernel);
        }
        var totals = new ArrayList<>(ofKernel);
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // The cycles of ZGC and Shenandoah run beside the application.
            if (!collector.getName().endsWith("Cycles")) {
                long nanos = TimeUnit.MILLISECONDS.toNanos(collector.getCollectionTime());
                totals.add(new Total(Cause.GC, collector.getName(), nanos, collector.getCollectionCount()));
            }
        }
        return totals;
    }

    /**
     * Threads that have work either use CPU time, or wait for it as this one does. That takes two files to find out.
     */
    private boolean isIdle() {
        var stat = text(root.resolve("proc/self/stat"));
        // The name may contain spaces. The user and the system time are the 12th and 13th field after it.
        var process = stat.substring(stat.lastIndexOf(')') + 1).split(" ", 15);
        var thread = text(root.resolve("proc/thread-self/schedstat")).split(" ", -1);
        if (process.length < 15 || thread.length != 3) {
            return false;
        }
        long ticksBefore = cpuTicks;
        long waitBefore = waitNanos;
        cpuTicks = Long.parseLong(process[12]) + Long.parseLong(process[13]);
        waitNanos = Long.parseLong(thread[1]);
        return cpuTicks - ticksBefore < IDLE_TICKS && waitNanos - waitBefore < IDLE_WAIT_NANOS;
    }

    private void readThreads(List<Total> totals) {
        var tasks = root.resolve("proc/self/task");
        var ids = tasks.toFile().list();
        if (ids == null) {
            return;
        }
        var running = new HashMap<String, Boolean>();
        for (var id : ids) {
            var known = own.get(id);
            boolean counts = known == null ? text(tasks.resolve(id + "/comm")).startsWith(OWN_THREAD) : known;
            running.put(id, counts);
            // The time on a CPU, the time in the run queue, and the number of time slices.
            var fields = (counts ? text(tasks.resolve(id + "/schedstat")) : "").split(" ", -1);
            if (fields.length == 3) {
                totals.add(new Total(Cause.STARVATION, id, Long.parseLong(fields[1]), Long.parseLong(fields[2])));
            }
        }
        own = running;
    }

    /** The limit may be that of a parent. In a container, the cgroup of the process may be mounted as the root. */
    private void readCgroups(List<Total> totals) {
        for (var line : text(root.resolve("proc/self/cgroup")).split("\n", -1)) {
            var fields = line.split(":", 3);
            if (fields.length < 3 || !fields[2].startsWith("/")) {
                continue;
            }
            boolean version2 = fields[1].isEmpty();
            if (version2 || List.of(fields[1].split(",", -1)).contains("cpu")) {
                var mount = root.resolve(version2 ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
                var group = mount.resolve(fields[2].substring(1));
                for (; group != null && group.startsWith(mount); group = group.getParent()) {
                    readThrottling(group, totals);
                }
            }
        }
    }

    private static void readThrottling(Path group, List<Total> totals) {
        long nanos = 0;
        long count = -1;
        for (var line : text(group.resolve("cpu.stat")).split("\n", -1)) {
            var fields = line.split(" ", -1);
            switch (fields[0]) {
                case "nr_throttled" -> count = Long.parseLong(fields[1]);
                case "throttled_time" -> nanos = Long.parseLong(fields[1]);
                case "throttled_usec" -> nanos = TimeUnit.MICROSECONDS.toNanos(Long.parseLong(fields[1]));
                default -> {}
            }
        }
        if (0 <= count) {
            totals.add(new Total(Cause.THROTTLING, group.toString(), nanos, count));
        }
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            // The thread has ended, or this system does not have the counter.
            return "";
        }
    }
}
