// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import org.kvorum.api.env.Disk;

/**
 * The resources that the process uses, under the names of Prometheus' clients. The values come from {@code /proc} and
 * from the management beans of the JVM. Loading these beans takes long, so nothing is read before the first request for
 * the page.
 */
final class ProcessMetrics {
    private static final Path PROC = Path.of("/proc/self");

    /** Linux shows times in hundredths of a second, whatever its clock does. */
    private static final double TICKS_PER_SECOND = 100;

    /**
     * Fields of {@code /proc/self/stat} after the name of the executable, which is the second and may contain anything.
     */
    private static final int USER_TICKS = 11, SYSTEM_TICKS = 12, VIRTUAL_BYTES = 20;

    /** All bits of an unsigned number of 64. */
    private static final double UNLIMITED = 0x1p64;

    private final Disk disk;
    private final SeriesRegistry metrics;
    private final AtomicBoolean shown = new AtomicBoolean();

    ProcessMetrics(Disk disk, SeriesRegistry metrics) {
        this.disk = disk;
        this.metrics = metrics;
    }

    void show() {
        if (!shown.compareAndSet(false, true)) {
            return;
        }
        gauge("os_fd_limit", "File descriptors that the process may open.", this::fdLimit);
        gauge("os_fd_used", "File descriptors that the process has open.", this::fdUsed);
        gauge("process_max_fds", "Maximum number of open file descriptors.", this::fdLimit);
        gauge("process_open_fds", "Number of open file descriptors.", this::fdUsed);
        counter(
                "process_cpu_seconds_total",
                "Total user and system CPU time spent in seconds.",
                () -> (stat(USER_TICKS) + stat(SYSTEM_TICKS)) / TICKS_PER_SECOND);
        gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", () -> stat(VIRTUAL_BYTES));
        gauge(
                "process_virtual_memory_max_bytes",
                "Maximum amount of virtual memory available in bytes.",
                () -> limit("Max address space"));
        counter(
                "process_network_receive_bytes_total",
                "Number of bytes received by the process over the network.",
                () -> network("InOctets"));
        counter(
                "process_network_transmit_bytes_total",
                "Number of bytes sent by the process over the network.",
                () -> network("OutOctets"));
        gauge("process_resident_memory_bytes", "Resident memory size in bytes.", this::residentBytes);
        gauge(
                "process_start_time_seconds",
                "Start time of the process since unix epoch in seconds.",
                () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1000.0);
        var memory = ManagementFactory.getMemoryMXBean();
        var help = "Used bytes of a given JVM memory area.";
        metrics.gauge(
                "jvm_memory_used_bytes",
                help,
                List.of("area", "heap"),
                () -> memory.getHeapMemoryUsage().getUsed());
        metrics.gauge(
                "jvm_memory_used_bytes",
                help,
                List.of("area", "nonheap"),
                () -> memory.getNonHeapMemoryUsage().getUsed());
        gauge(
                "jvm_threads_current",
                "Current thread count of a JVM.",
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        gauge(
                "jvm_classes_currently_loaded",
                "The number of classes that are currently loaded in the JVM.",
                () -> ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
        counter(
                "jvm_threads_allocated_bytes_total",
                "Total bytes of heap allocated by all threads, including garbage-collected memory.",
                ProcessMetrics::allocatedBytes);
        showAsGo(memory);
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            metrics.gauge(
                    "jvm_gc_collection_seconds_sum",
                    "Time spent in a given JVM garbage collector in seconds.",
                    List.of("gc", collector.getName()),
                    () -> collector.getCollectionTime() / 1000.0);
            metrics.gauge(
                    "jvm_gc_collection_seconds_count",
                    "Collections of a given JVM garbage collector.",
                    List.of("gc", collector.getName()),
                    collector::getCollectionCount);
        }
    }

    /** Shows what dashboards for etcd expect from Go, where a Java virtual machine has the same. */
    private void showAsGo(MemoryMXBean memory) {
        var threads = ManagementFactory.getThreadMXBean();
        gauge("go_goroutines", "Number of JVM threads; the JVM has no goroutines.", threads::getThreadCount);
        gauge("go_threads", "Number of JVM threads.", threads::getThreadCount);
        gauge(
                "go_sched_gomaxprocs_threads",
                "Number of processors available to the JVM.",
                Runtime.getRuntime()::availableProcessors);
        for (var name :
                List.of("go_memstats_alloc_bytes", "go_memstats_heap_alloc_bytes", "go_memstats_heap_inuse_bytes")) {
            gauge(
                    name,
                    "Bytes of JVM heap in use, including garbage.",
                    () -> memory.getHeapMemoryUsage().getUsed());
        }
        counter(
                "go_memstats_alloc_bytes_total",
                "Total bytes of heap allocated by the JVM.",
                ProcessMetrics::allocatedBytes);
        gauge(
                "go_memstats_heap_sys_bytes",
                "Bytes of heap committed by the JVM.",
                () -> memory.getHeapMemoryUsage().getCommitted());
        gauge(
                "go_memstats_sys_bytes",
                "Bytes of heap and non-heap memory committed by the JVM.",
                () -> memory.getHeapMemoryUsage().getCommitted()
                        + memory.getNonHeapMemoryUsage().getCommitted());
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        metrics.gauge(name, help, List.of(), value);
    }

    /** Keeps the last value when a file cannot be read: Prometheus takes any decrease for a restart. */
    private void counter(String name, String help, DoubleSupplier value) {
        var highest = new AtomicReference<>(Double.NaN);
        metrics.reading(
                name,
                help,
                "counter",
                List.of(),
                () -> highest.accumulateAndGet(
                        value.getAsDouble(), (old, now) -> old.isNaN() || old < now ? now : old));
    }

    private static double allocatedBytes() {
        try {
            if (ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads) {
                long bytes = threads.getTotalThreadAllocatedBytes();
                return bytes < 0 ? Double.NaN : bytes;
            }
        } catch (NoClassDefFoundError e) {
            // The framework does not export the package.
            return Double.NaN;
        }
        // Only the virtual machines of OpenJDK count this.
        return Double.NaN;
    }

    private double fdUsed() {
        try {
            return disk.list(PROC.resolve("fd")).size();
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    private double fdLimit() {
        return limit("Max open files");
    }

    /** Returns a limit of the process, or {@link #UNLIMITED}. */
    private double limit(String name) {
        var limit = rest("limits", name);
        return limit.startsWith("unlimited") ? UNLIMITED : number(limit);
    }

    /** Returns what follows a name in the line of a file that begins with it; empty if there is no such line. */
    private String rest(String file, String name) {
        var text = '\n' + read(file);
        return rest(text, text.indexOf('\n' + name), name);
    }

    /** @param at the end of the line before the name; negative if the name is missing */
    private static String rest(String text, int at, String name) {
        int end = text.indexOf('\n', at + 1);
        return at < 0
                ? ""
                : text.substring(at + 1 + name.length(), end < 0 ? text.length() : end)
                        .trim();
    }

    /** Returns a value of the network statistics. The file has the names in one line and the values in the next. */
    private double network(String name) {
        var text = '\n' + read("net/netstat");
        var group = "IpExt:";
        int column = List.of(rest(text, text.indexOf('\n' + group), group).split(" ", -1))
                .indexOf(name);
        var figures = rest(text, text.lastIndexOf('\n' + group), group).split(" ", -1);
        return column < 0 || column >= figures.length ? 0 : number(figures[column]);
    }

    private double residentBytes() {
        return 1024 * number(rest("status", "VmRSS:"));
    }

    private double stat(int field) {
        var stat = read("stat");
        var fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1);
        return field < fields.length ? number(fields[field]) : Double.NaN;
    }

    private static double number(String text) {
        int end = 0;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        return end == 0 ? Double.NaN : Double.parseDouble(text.substring(0, end));
    }

    /** Returns the contents of a small kernel file, or an empty string if it does not exist. */
    private String read(String name) {
        try (var file = disk.openForReading(PROC.resolve(name))) {
            var buffer = ByteBuffer.allocate(1 << 13);
            long position = 0;
            int read = 0;
            while (read >= 0 && buffer.hasRemaining()) {
                read = file.read(buffer, position);
                position += Math.max(read, 0);
            }
            return new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
