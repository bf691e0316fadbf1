// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.JMException;
import javax.management.ObjectName;
import org.kvorum.api.env.Environment;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pages below {@code /debug/pprof}, with what a Java virtual machine has instead of Go's profiles. They come from
 * its diagnostic commands, which {@code jcmd} uses as well.
 */
public final class Profiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Profiles.class);
    private static final String PREFIX = "/debug/pprof/";

    private static final String INDEX = """
            profiles of this Java virtual machine:

            /debug/pprof/goroutine              the stack traces of all threads
            /debug/pprof/heap                   the classes that use the heap, after a collection
            /debug/pprof/profile?seconds=30     a flight recording, to open with JDK Mission Control or the command jfr
            """;

    private static final String SECONDS_DEFAULT = "30";
    private static final long SECONDS_MAX = 600;
    private static final String RECORDING = "kvorum-pprof";

    /**
     * The events of a recording, each with a setting. The JDK's own profiles also have the environment, the JVM
     * options, and the command lines of other processes.
     */
    private static final Map<String, String> EVENTS = Map.ofEntries(
            Map.entry("jdk.ExecutionSample", "period=10ms"),
            Map.entry("jdk.NativeMethodSample", "period=20ms"),
            Map.entry("jdk.ObjectAllocationSample", "throttle=300/s"),
            Map.entry("jdk.JavaMonitorEnter", "threshold=10ms"),
            Map.entry("jdk.JavaMonitorWait", "threshold=10ms"),
            Map.entry("jdk.ThreadPark", "threshold=10ms"),
            Map.entry("jdk.FileForce", "threshold=10ms"),
            Map.entry("jdk.GarbageCollection", "threshold=0ms"),
            Map.entry("jdk.GCPhasePause", "threshold=0ms"),
            Map.entry("jdk.ExecuteVMOperation", "threshold=0ms"),
            Map.entry("jdk.Compilation", "threshold=100ms"),
            Map.entry("jdk.DataLoss", "threshold=0ms"),
            Map.entry("jdk.CPULoad", "period=1s"),
            Map.entry("jdk.ThreadCPULoad", "period=1s"));

    private final EventLoop loop;
    private final AtomicBoolean recording = new AtomicBoolean();

    /** Creates the pages, with an event loop for the commands, which block. */
    public Profiles(Environment environment) {
        this.loop = environment.newEventLoop("profiles", failure -> LOG.error("profiling failed", failure));
    }

    /** Returns whether the path is one of these pages. */
    public static boolean serves(String path) {
        return path.startsWith(PREFIX);
    }

    @Override
    public void close() {
        loop.close();
    }

    /** Responds to a request for such a path. Thread-safe; never blocks. */
    public void serve(HttpExchange exchange) {
        switch (exchange.path().substring(PREFIX.length())) {
            case "" -> exchange.text(200, INDEX);
            case "goroutine", "threadcreate" -> command(exchange, "threadPrint");
            case "heap", "allocs" -> command(exchange, "gcClassHistogram");
            case "profile", "trace" -> record(exchange);
            default -> exchange.text(404, "unknown profile\n" + INDEX);
        }
    }

    private void command(HttpExchange exchange, String name) {
        loop.execute(() -> {
            try {
                exchange.text(200, execute(name));
            } catch (JMException | RuntimeException e) {
                exchange.text(500, "the JVM rejected the request: " + e + "\n");
            }
        });
    }

    private void record(HttpExchange exchange) {
        long seconds;
        try {
            seconds = Long.parseLong(exchange.query()
                    .getOrDefault("seconds", List.of(SECONDS_DEFAULT))
                    .get(0));
        } catch (NumberFormatException e) {
            seconds = 0;
        }
        if (seconds < 1 || SECONDS_MAX < seconds) {
            exchange.text(400, "seconds must be a number from 1 to " + SECONDS_MAX + "\n");
            return;
        }
        if (!recording.compareAndSet(false, true)) {
            exchange.text(409, "another recording is running\n");
            return;
        }
        var duration = Duration.ofSeconds(seconds);
        loop.execute(() -> {
            try {
                // without a temporary directory, the recording could not be ended
                Files.delete(Files.createTempFile(RECORDING, ".jfr"));
                var arguments = new ArrayList<>(List.of("name=" + RECORDING, "settings=none"));
                EVENTS.forEach((event, setting) -> List.of("enabled=true", "stackTrace=true", setting)
                        .forEach(each -> arguments.add("+" + event + "#" + each)));
                execute("jfrStart", arguments.toArray(String[]::new));
                var _ = loop.schedule(duration, () -> end(exchange));
            } catch (JMException | IOException | RuntimeException e) {
                recording.set(false);
                exchange.text(500, "cannot record: " + e + "\n");
            }
        });
    }

    private void end(HttpExchange exchange) {
        try {
            var file = Files.createTempFile(RECORDING, ".jfr");
            try {
                execute("jfrStop", "name=" + RECORDING, "filename=" + file);
                respond(exchange, file);
            } finally {
                Files.delete(file);
            }
        } catch (JMException | IOException | ReflectiveOperationException | RuntimeException e) {
            exchange.text(500, "cannot stop the recording: " + e + "\n");
        } finally {
            recording.set(false);
        }
    }

    /** Recordings that overlap share their events. Uses reflection, because a framework need not export the package. */
    private static boolean hasOtherEvents(Path file) throws IOException, ReflectiveOperationException {
        var reader = ClassLoader.getPlatformClassLoader().loadClass("jdk.jfr.consumer.RecordingFile");
        var hasNext = reader.getMethod("hasMoreEvents");
        var next = reader.getMethod("readEvent");
        var type = next.getReturnType().getMethod("getEventType");
        var name = type.getReturnType().getMethod("getName");
        try (var events = (Closeable) reader.getConstructor(Path.class).newInstance(file)) {
            while (Boolean.TRUE.equals(hasNext.invoke(events))) {
                if (!EVENTS.containsKey(String.valueOf(name.invoke(type.invoke(next.invoke(events)))))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void respond(HttpExchange exchange, Path file) throws IOException, ReflectiveOperationException {
        if (hasOtherEvents(file)) {
            exchange.text(409, "another recording or a plugin has added events that may contain secrets; use jcmd\n");
            return;
        }
        exchange.header("Content-Disposition", "attachment; filename=\"profile.jfr\"");
        exchange.respond(200, "application/octet-stream", Bytes.wrap(Files.readAllBytes(file)));
    }

    private static String execute(String command, String... arguments) throws JMException {
        var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
        return String.valueOf(ManagementFactory.getPlatformMBeanServer()
                .invoke(commands, command, new Object[] {arguments}, new String[] {String[].class.getName()}));
    }
}
