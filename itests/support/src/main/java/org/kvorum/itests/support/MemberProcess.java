// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The process of one member, with a minimal environment, as under a supervisor. It can be started again after it has
 * ended; each start has its own log file. The process ends with the virtual machine that started it.
 *
 * <p>{@code -Dkvorum.program=FILE} starts another program than the script in the repository's root directory: an
 * installed copy, or etcd. {@code -Dkvorum.java.opts=OPTIONS} replaces the options of its JVM.
 */
public final class MemberProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static final String JAVA_OPTIONS = System.getProperty("kvorum.java.opts", ShortLived.JAVA_OPTIONS);

    /** The plugins directory that {@link #failPointsFlag} creates. */
    public static final String FAIL_POINTS_DIRECTORY = "failpoints-plugin";

    private final Path directory;
    private Path program = program();
    private List<String> launcher = List.of();
    private List<String> flags;
    private Map<String, String> variables = Map.of();
    private final String failPoints = "127.0.0.1:" + FreePorts.of(1)[0];
    private int starts;
    private volatile Process process;

    /** Creates a member with its logs in the directory, without starting it. */
    public MemberProcess(Path directory, List<String> flags) {
        this.directory = directory;
        this.flags = List.copyOf(flags);
        Runtime.getRuntime().addShutdownHook(new Thread(this::destroy));
    }

    /** Creates a member for {@link #spawn(ProcessBuilder)}. */
    public MemberProcess(Path directory) {
        this(directory, List.of());
    }

    /** Returns the flags of a cluster of one member, with a free peer port. */
    public static List<String> singleMemberFlags(Path directory, String clientUrl) {
        var peerUrl = "http://127.0.0.1:" + FreePorts.of(1)[0];
        return List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl);
    }

    /** Installs the plugin below the directory. Members with the returned flag obey {@link #setFailPoint}. */
    public static String failPointsFlag(Path directory) {
        try {
            return install(
                    "testing/org.kvorum.failpoints", directory.resolve(FAIL_POINTS_DIRECTORY + "/failpoints.jar"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the jar of a bundle to a file in a new, private directory, and returns the flag for that directory. */
    public static String install(String bundle, Path file) throws IOException {
        return install(Path.of("../../bundles", bundle), file);
    }

    /** Like {@link #install(String, Path)}, for the directory of a Maven module. */
    public static String install(Path module, Path file) throws IOException {
        var plugins = Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.setPosixFilePermissions(plugins, PosixFilePermissions.fromString("rwx------"));
        try (var built = Files.list(module.resolve("target"))) {
            var jar = built.filter(each -> each.toString().matches(".*(\\d|SNAPSHOT)\\.jar"))
                    .findFirst()
                    .orElseThrow();
            Files.setPosixFilePermissions(Files.copy(jar, file), PosixFilePermissions.fromString("rw-------"));
        }
        return "--plugins-dir=" + plugins;
    }

    private void destroy() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    /** Returns the flags of the next start. */
    public List<String> flags() {
        return flags;
    }

    /** Changes the flags of the next start. */
    public void setFlags(List<String> next) {
        flags = List.copyOf(next);
    }

    /** Adds environment variables to the next start, or replaces the usual ones. */
    public void setVariables(Map<String, String> next) {
        variables = Map.copyOf(next);
    }

    /** Changes the program of the next start. */
    public void setProgram(Path next) {
        program = next;
    }

    /**
     * Starts the program through shell commands, which end with {@code exec "$@"}. A new script file could fail with
     * "Text file busy": a process that another thread forks inherits the descriptor through which it is written.
     */
    public void setShellCommands(String commands) {
        launcher = List.of("/bin/sh", "-c", commands, "sh");
    }

    /** Starts the process and returns at once. */
    public void spawn() {
        var command = new ArrayList<>(launcher);
        command.add(program.toString());
        command.addAll(flags);
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        var path = System.getenv("PATH");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().put("KVORUM_JAVA_OPTS", JAVA_OPTIONS);
        if (flags.stream().anyMatch(flag -> flag.endsWith("/" + FAIL_POINTS_DIRECTORY))) {
            builder.environment().put("GOFAIL_HTTP", failPoints);
        }
        builder.environment().putAll(variables);
        builder.redirectOutput(
                ProcessBuilder.Redirect.to(directory.resolve("stdout").toFile()));
        spawn(builder, builder::redirectError);
    }

    /** Starts a command with its own flags and environment, and returns at once. The log has all its output. */
    public void spawn(ProcessBuilder command) {
        spawn(command.redirectErrorStream(true), command::redirectOutput);
    }

    private void spawn(ProcessBuilder builder, Consumer<File> redirect) {
        if (isAlive()) {
            throw new IllegalStateException("runs already: " + logFile());
        }
        starts++;
        redirect.accept(logFile().toFile());
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the process and waits until it reports that it is ready. */
    public void start() {
        spawn();
        awaitReady();
    }

    /** Waits until the process reports that it is ready. */
    public void awaitReady() {
        awaitLine("ready to serve client requests");
    }

    /** Waits for a line as long as a start may take. */
    public void awaitLine(String text) {
        awaitLine(text, START_TIMEOUT);
    }

    /** Waits for a line of this start's log that contains the text. */
    public void awaitLine(String text, Duration timeout) {
        var searched = new AtomicLong(-1);
        try {
            await(Await.every(10).atMost(timeout), "line with \"" + text + "\"", () -> {
                long size = Files.size(logFile());
                return searched.getAndSet(size) != size && log().stream().anyMatch(line -> line.contains(text));
            });
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    /** Waits for a condition. Fails with the log after the timeout, or as soon as the process has ended. */
    public void await(Await polling, String what, Callable<Boolean> condition) {
        Callable<String> failure =
                () -> "no " + what + " by " + process + "; " + logFile() + ":\n" + String.join("\n", log());
        polling.until(failure, () -> {
            boolean alive = isAlive();
            boolean holds = condition.call();
            if (!holds && !alive) {
                throw new AssertionError(failure.call());
            }
            return holds;
        });
    }

    /** Returns whether the process runs. */
    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns the process id. */
    public long pid() {
        return running().pid();
    }

    /** Returns the process' standard error since its last start. */
    public List<String> log() {
        try {
            return Files.readAllLines(logFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the file of the last start's log. */
    public Path logFile() {
        return directory.resolve("log." + starts);
    }

    /** Kills the process, like kill -9. */
    public void kill() throws InterruptedException {
        running().destroyForcibly();
        running().waitFor();
    }

    /** Asks the process to end and returns its exit status. */
    public int terminate() throws InterruptedException {
        running().destroy();
        return awaitEnd(Duration.ofMinutes(2));
    }

    /** Waits until the process ends and returns its exit status. */
    public int awaitEnd(Duration timeout) throws InterruptedException {
        if (!running().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError("still running after " + timeout + ":\n" + String.join("\n", log()));
        }
        return running().exitValue();
    }

    /**
     * Sets what happens when the process reaches a fail point.
     *
     * @param term for example {@code panic} or {@code 1*sleep("200ms")}
     * @throws IOException if the program does not serve fail points, or has ended
     */
    public void setFailPoint(String name, String term) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + failPoints + "/" + name))
                .PUT(HttpRequest.BodyPublishers.ofString(term))
                .build();
        var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 204) {
            throw new AssertionError(name + "=" + term + ": " + response.statusCode() + " " + response.body());
        }
    }

    /**
     * Pauses the process, like SIGSTOP. On a busy machine, its threads run on until one of them takes the signal, so
     * this waits for that where the system shows it.
     */
    public void freeze() {
        var status = Path.of("/proc", Long.toString(pid()), "status");
        signal("STOP");
        Await.every(1)
                .ignoring(IOException.class::isInstance)
                .until(
                        "the pause",
                        () -> !Files.exists(status)
                                || Files.readString(status, StandardCharsets.ISO_8859_1)
                                        .contains("(stopped)"));
    }

    /** Continues a paused process, like SIGCONT. */
    public void thaw() {
        signal("CONT");
    }

    /** Sends a signal, by its name without SIG or by its number. */
    public void signal(String name) {
        signal(pid(), name);
    }

    /** Uses the shell, because a minimal system has no executable {@code kill}. */
    public static void signal(long pid, String name) {
        var command = "kill -" + name + " " + pid;
        try {
            int status = new ProcessBuilder("sh", "-c", command)
                    .redirectErrorStream(true)
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new AssertionError(command + " ended with " + status);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Runs a diagnostic command in the member's JVM, and returns its output. Fails if {@code jcmd} does. */
    public String jcmd(String command) throws IOException, InterruptedException {
        var jcmd = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/jcmd",
                        "-J-Dsun.tools.attach.attachTimeout=300000",
                        Long.toString(pid()),
                        command)
                .redirectErrorStream(true)
                .start();
        var output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = jcmd.waitFor();
        if (status != 0) {
            throw new AssertionError("jcmd " + command + " ended with " + status + ": " + output);
        }
        return output;
    }

    /** Kills the process if it is still running. */
    @Override
    public void close() {
        if (process == null) {
            return;
        }
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException("was not started");
        }
        return process;
    }

    /** Returns the program to start: the script in the repository's root directory, unless configured otherwise. */
    public static Path program() {
        var told = System.getProperty("kvorum.program");
        if (told != null) {
            return Path.of(told);
        }
        var top = Path.of("").toAbsolutePath();
        while (!Files.isExecutable(top.resolve("kvorum"))) {
            top = top.getParent();
            if (top == null) {
                throw new IllegalStateException("no script named kvorum above the working directory");
            }
        }
        return top.resolve("kvorum");
    }

    /** Returns whether {@link #program()} is etcd, which has none of Kvorum's own flags. */
    public static boolean isEtcd() {
        return program().endsWith("etcd");
    }

    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
