// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Cold;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Failover;
import org.kvorum.bench.compare.Fault;
import org.kvorum.bench.compare.Loads;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.Overview;
import org.kvorum.bench.compare.PeerDelay;
import org.kvorum.bench.compare.Rounds;
import org.kvorum.bench.compare.ServerKind;
import org.kvorum.bench.h2.Security;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The commands that start servers and compare them. */
final class CompareCommands {

    private static final String KVORUM = ServerKind.KVORUM;
    private static final String ETCD = ServerKind.ETCD;
    private static final int VALUE_BYTES = 256;

    private CompareCommands() {}

    /**
     * The common options: servers, rounds, and the output of the results. The exit status is 1 if there was any
     * problem.
     */
    @Command(
            mixinStandardHelpOptions = true,
            sortOptions = false,
            footer = {
                "",
                "One server runs at a time, as a cluster of one member (or --members) with default settings, on free"
                        + " loopback ports. In each round the servers take turns, and the order changes from round to round."
                        + " The table shows each server's median, and the median of the ratios (Kvorum to etcd) taken within"
                        + " each round. CPU and RSS are those of all members together; client is this program's own CPU."
            })
    abstract static class Base implements Callable<Integer> {

        @Option(
                names = "--kvorum",
                paramLabel = "PROGRAM",
                defaultValue = "./kvorum",
                description = "Kvorum's start script. Default: ${DEFAULT-VALUE}")
        private Path kvorum = Path.of("");

        @Option(
                names = "--build",
                paramLabel = "NAME=PROGRAM",
                description = "Another build of Kvorum to measure; repeatable")
        private Map<String, Path> builds = new LinkedHashMap<>();

        @Option(names = "--etcd", paramLabel = "PROGRAM", description = "etcd, to compare with. Default: no comparison")
        private @Nullable Path etcd;

        @Option(
                names = "--kvorum-args",
                paramLabel = "ARGS",
                defaultValue = "",
                description = "More arguments for Kvorum, separated by spaces")
        private String kvorumArguments = "";

        @Option(
                names = "--etcd-args",
                paramLabel = "ARGS",
                defaultValue = "",
                description = "More arguments for etcd, separated by spaces")
        private String etcdArguments = "";

        @Option(
                names = "--members",
                paramLabel = "N",
                description = "Members of the cluster; connections are distributed over them. Default: 1;"
                        + " etcd-tool, everyday and failover: 3")
        private int members;

        @Option(names = "--tls", description = "Clients use TLS")
        private boolean tls;

        @Option(
                names = "--certificate",
                paramLabel = "FILE",
                description =
                        "With --tls: the certificate and the key of all servers, in one PEM file. Default: each server creates its own, and they differ in kind")
        private @Nullable Path certificate;

        @Option(
                names = "--temp",
                paramLabel = "DIR",
                description =
                        "The parent of the data directories; must be on the disk to measure, not in memory. Default: the"
                                + " system's temporary directory")
        private @Nullable Path temp;

        @Option(
                names = "--markdown",
                paramLabel = "FILE",
                description = "Also write the table and a description of the machine to this file")
        private @Nullable Path markdown;

        @Option(names = "--json", paramLabel = "FILE", description = "Also write the numbers of all rounds here")
        private @Nullable Path json;

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it before the call
        private CommandSpec spec;

        abstract int rounds();

        /** Returns the named loads. Commands that do not run them need not override this. */
        Loads loads() {
            return new Loads(1, 1, 1, Duration.ZERO, Duration.ZERO);
        }

        int members() {
            return members == 0 ? 1 : members;
        }

        /** Returns whether the number of members was given. */
        final boolean hasMembers() {
            return members != 0;
        }

        /** Returns arguments for all servers, placed before their own. */
        List<String> argumentsOfAll() {
            if (!tls) {
                return List.of();
            }
            return certificate == null
                    ? List.of("--auto-tls")
                    : List.of("--cert-file", certificate.toString(), "--key-file", certificate.toString());
        }

        /** Chooses how connections are protected, before anything else happens. */
        void secure(@Nullable Path givenCertificate) throws IOException, InterruptedException {
            if (tls) {
                Security.useTls();
            }
        }

        /** Returns the configurations of Kvorum to measure. */
        List<ServerKind> variants(ServerKind plain) {
            return List.of(plain);
        }

        abstract Measurements measure(Comparison comparison) throws IOException, InterruptedException;

        @Override
        public Integer call() throws IOException, InterruptedException {
            secure(certificate);
            List<ServerKind> servers = servers();
            ProgressLine progress = new ProgressLine(spec.commandLine().getErr());
            ConsoleNarrator narrator = new ConsoleNarrator(progress, rounds());
            Path parent = temp == null ? null : Files.createDirectories(temp);
            Path directory = parent == null
                    ? Files.createTempDirectory("kvorum-bench")
                    : Files.createTempDirectory(parent, "kvorum-bench");
            if (List.of("tmpfs", "ramfs").contains(Files.getFileStore(directory).type())) {
                narrator.complain(directory + " is in memory: nothing is durable there; choose a disk with --temp");
            }
            Measurements measurements =
                    measure(new Comparison(new Rounds(servers, rounds()), members(), directory, loads(), narrator));
            measurements.remark("File system: " + Machine.fileSystem(directory) + ".");
            // Not reached after an exception, so the servers' logs are kept.
            Files.delete(directory);
            progress.clear();
            report(measurements, narrator.complaints());
            return narrator.complaints().isEmpty() ? 0 : 1;
        }

        List<ServerKind> servers() throws IOException {
            List<ServerKind> servers = new ArrayList<>(variants(kind(KVORUM, kvorum, kvorumArguments)));
            for (var build : builds.entrySet()) {
                servers.addAll(variants(kind(KVORUM + "-" + build.getKey(), build.getValue(), kvorumArguments)));
            }
            if (etcd != null) {
                servers.add(kind(ETCD, etcd, etcdArguments));
            }
            return servers;
        }

        private ServerKind kind(String name, Path program, String arguments) throws IOException {
            return new ServerKind(name, program(program), arguments(arguments)).with(argumentsOfAll());
        }

        static Path program(Path path) throws IOException {
            if (!Files.isExecutable(path)) {
                throw new IOException(path + " is no program");
            }
            return path.toAbsolutePath();
        }

        private static List<String> arguments(String text) {
            return text.isBlank() ? List.of() : List.of(text.trim().split("\\s+", -1));
        }

        private void report(Measurements measurements, List<String> complaints) throws IOException {
            String table = measurements.table(ETCD);
            PrintWriter out = spec.commandLine().getOut();
            out.print(table);
            complaints.forEach(complaint -> out.println("- " + complaint));
            out.flush();
            if (markdown != null) {
                StringBuilder text = new StringBuilder();
                text.append("`bench ")
                        .append(String.join(
                                " ", spec.commandLine().getParseResult().originalArgs()))
                        .append("`, ")
                        .append(rounds())
                        .append(" rounds, on ")
                        .append(Machine.describe())
                        .append(". Medians; the ratio is the median of the rounds' ratios, Kvorum to etcd.\n\n")
                        .append(table);
                complaints.forEach(complaint -> text.append("\n- ").append(complaint));
                Files.writeString(markdown, text);
            }
            if (json != null) {
                Files.writeString(json, measurements.json());
            }
        }
    }

    @Command(
            name = "compare",
            description = {
                "Runs loads on Kvorum and etcd alternately. Loads with 1 in the name have one client, those with 1000 have"
                        + " 1,000 clients over 100 connections; watch-fanout has 1,000 watchers on 100 streams over 10"
                        + " connections; its operations are delivered events, and its latencies are those of the last watcher. In pages-10, ten"
                        + " clients read 1,000 keys with each request.",
                "",
                "With --members 3 the connections are spread over the members; a load whose name ends in -leader goes to the"
                        + " leader only (put-1000-leader). The columns after RSS are the resident memory of the leader and of"
                        + " its followers, the greater first. The store is the data directories without the WAL.",
                ""
            })
    static final class Compare extends Base {
        @Option(
                names = "--loads",
                split = ",",
                paramLabel = "NAME",
                description = "The loads, in this order: put-1, put-1000, range-1, range-1000, range-serializable-1000,"
                        + " txn-1000, pages-10, watch-fanout, lease-grant-1000, lease-keepalive-1000, put-100,"
                        + " and with --tls handshake-10; any of them with -leader or -follower."
                        + " Default: all of these, and with several members those that are useful for a cluster."
                        + " Only on request: pages-4k, in which two clients read pages of 500 out of 50,000"
                        + " values of 4 kB; pages-4k-shuffled, the same with keys not written in key order")
        private List<String> names = List.of();

        @Option(
                names = "--rounds",
                paramLabel = "N",
                defaultValue = "5",
                description = "Rounds. Default: ${DEFAULT-VALUE}")
        private int rounds;

        @Option(
                names = "--duration",
                paramLabel = "TIME",
                defaultValue = "10s",
                description = "How long each load is measured. Default: ${DEFAULT-VALUE}")
        private Duration duration = Duration.ZERO;

        @Option(
                names = "--warmup",
                paramLabel = "TIME",
                defaultValue = "5s",
                description = "How long each load runs before that; the server is a new process in each round."
                        + " Default: ${DEFAULT-VALUE}")
        private Duration warmup = Duration.ZERO;

        @Option(
                names = "--round-trip",
                paramLabel = "TIME",
                defaultValue = "0s",
                description = "The round-trip time between members, which a relay adds. Default: no relay")
        private Duration roundTrip = Duration.ZERO;

        @Option(
                names = "--key-space",
                paramLabel = "N",
                defaultValue = "100000",
                description = "Number of keys. Default: ${DEFAULT-VALUE}")
        private long keySpace;

        @Option(
                names = "--value-size",
                paramLabel = "BYTES",
                defaultValue = "256",
                description = "Size of each value. Default: ${DEFAULT-VALUE}")
        private int valueSize;

        @Mixin
        private EngineOptions engines = new EngineOptions();

        @Override
        int rounds() {
            return rounds;
        }

        @Override
        List<ServerKind> variants(ServerKind plain) {
            return engines.variants(plain);
        }

        @Override
        Loads loads() {
            return new Loads(keySpace, valueSize, 1, warmup, duration);
        }

        @Override
        Measurements measure(Comparison comparison) throws IOException, InterruptedException {
            for (String name : names) {
                if (!loads().has(name)) {
                    throw new IOException("no load '" + name + "'; there are " + String.join(", ", loads().names(1)));
                }
            }
            PeerDelay.use(roundTrip);
            return comparison.loads(names.isEmpty() ? loads().names(members()) : names);
        }
    }

    @Command(
            name = "cold-start",
            description =
                    "Time from starting the program on an empty data directory to the first answered linearizable read."
                            + " With several members, all started at the same time: until each of them has answered a"
                            + " linearizable read and a put.")
    static final class ColdStart extends Base {
        @Option(
                names = "--rounds",
                paramLabel = "N",
                defaultValue = "11",
                description = "Rounds. Default: ${DEFAULT-VALUE}")
        private int rounds;

        @Override
        int rounds() {
            return rounds;
        }

        @Override
        Measurements measure(Comparison comparison) throws IOException, InterruptedException {
            return comparison.coldStart();
        }
    }

    @Command(
            name = "cold",
            description = "Latency in the first seconds after a start: a fixed rate of puts, and after another start of"
                    + " reads, begins with the first answer. The latency starts when a request is due, even if the server"
                    + " is late with earlier ones.")
    static final class ColdLoad extends Base {
        @Option(
                names = "--rounds",
                paramLabel = "N",
                defaultValue = "3",
                description = "Rounds. Default: ${DEFAULT-VALUE}")
        private int rounds;

        @Option(
                names = "--rate",
                paramLabel = "N",
                defaultValue = "2000",
                description =
                        "Requests a second. With 0, 1,000 clients make as many as they can, which shows when a server reaches its full speed. Default: ${DEFAULT-VALUE}")
        private int rate;

        @Option(
                names = "--duration",
                paramLabel = "TIME",
                defaultValue = "10s",
                description = "Time of each load. Default: ${DEFAULT-VALUE}")
        private Duration duration = Duration.ZERO;

        @Option(names = "--loads", paramLabel = "NAME", split = ",", description = "put, range, or both. Default: both")
        private List<String> loads = Cold.LOADS;

        @Override
        int rounds() {
            return rounds;
        }

        @Override
        Measurements measure(Comparison comparison) throws IOException, InterruptedException {
            if (!Cold.LOADS.containsAll(loads)) {
                throw new IllegalArgumentException("--loads has " + loads + ", but the loads are " + Cold.LOADS);
            }
            return comparison.cold(new Cold(loads, rate, duration, VALUE_BYTES));
        }
    }

    @Command(
            name = "overview",
            description =
                    "One table with everything that users notice first: memory of an idle server, latency in the first"
                            + " seconds after a start, and speed, CPU and memory under full load after a warm-up."
                            + " Without --members, three members follow after one, with twice the warm-up.")
    static final class OverviewOfAll extends Base {
        private static final Duration MEASURED = Duration.ofSeconds(5);
        private static final int RATE = 2_000;

        @Option(
                names = "--rounds",
                paramLabel = "N",
                defaultValue = "3",
                description = "Rounds. Default: ${DEFAULT-VALUE}")
        private int rounds;

        @Option(
                names = "--warmup",
                paramLabel = "TIME",
                defaultValue = "10s",
                description = "Warm-up before each load. Default: ${DEFAULT-VALUE}")
        private Duration warmup = Duration.ZERO;

        @Option(names = "--plots", paramLabel = "DIR", description = "Also draw speed.png and memory.png there")
        private @Nullable Path plots;

        @Override
        int rounds() {
            return rounds;
        }

        @Override
        Loads loads() {
            return loads(warmup);
        }

        private static Loads loads(Duration warmup) {
            return new Loads(100_000, VALUE_BYTES, 1, warmup, MEASURED);
        }

        private static Overview overview(List<String> cold, String... warm) {
            return new Overview(new Cold(cold, RATE, MEASURED, VALUE_BYTES), List.of(warm));
        }

        @Override
        Measurements measure(Comparison comparison) throws IOException, InterruptedException {
            Measurements table = Overview.measurements();
            comparison.overview(overview(Cold.LOADS, "put-1000", "range-1000", "put-1"), table);
            if (!hasMembers()) {
                comparison
                        .with(3, loads(warmup.multipliedBy(2)))
                        .overview(overview(List.of(), "put-1000", "range-1000"), table);
            }
            if (plots != null) {
                Plots.bars(table, Overview.THROUGHPUT, "-1000", List.of(KVORUM, ETCD), plots.resolve("speed.png"));
                Plots.bars(table, Overview.RSS, "idle|put-1000", List.of(KVORUM, ETCD), plots.resolve("memory.png"));
            }
            return table;
        }
    }

    @Command(
            name = "failover",
            description = {
                "What a fault of the leader means for the clients of the other members: the longest pause, failed puts,"
                        + " the time until latency is normal, and leader changes. Each member gets puts at a"
                        + " fixed interval, without waiting for earlier ones. Each fault gets a new cluster.",
                "",
                "Members run in network namespaces that vanish with this program. Packet faults need them,"
                        + " and so ip, tc, unshare, nsenter, and root or user namespaces. The disk stall needs strace."
                        + " A fault that is not possible is skipped with the reason, and the exit status is 1.",
                ""
            })
    static final class Loss extends Base {
        @Option(
                names = "--rounds",
                paramLabel = "N",
                defaultValue = "1",
                description = "Rounds; each begins with new clusters. Default: ${DEFAULT-VALUE}")
        private int rounds;

        @Option(
                names = "--faults",
                split = ",",
                paramLabel = "NAME",
                description =
                        "kill, kill_loaded (under full load), term (SIGTERM), pause (SIGSTOP), isolate, disk (fsync"
                                + " blocks), mtu (packets above 1,400 bytes are dropped), loss (20 %% of packets,"
                                + " in each direction), link (to one follower), none (only full load)."
                                + " Default: all")
        private List<Fault> faults = List.of();

        @Option(
                names = "--pauses",
                paramLabel = "N",
                defaultValue = "1",
                description = "How often the fault pause is measured in each cluster. Default: ${DEFAULT-VALUE}")
        private int pauses;

        @Option(
                names = "--load",
                paramLabel = "N",
                description = "Background puts per second during all faults; 0 for the full load."
                        + " Default: the full load, only for kill_loaded and none")
        private @Nullable Integer loadRate;

        @Option(
                names = "--duration",
                paramLabel = "TIME",
                defaultValue = "12s",
                description = "Duration of each fault. Default: ${DEFAULT-VALUE}")
        private Duration duration = Duration.ZERO;

        @Option(
                names = "--no-fault-duration",
                paramLabel = "TIME",
                defaultValue = "12s",
                description = "Duration of the full load without a fault. Default: ${DEFAULT-VALUE}")
        private Duration noFaultDuration = Duration.ZERO;

        @Option(
                names = "--value-size",
                paramLabel = "BYTES",
                defaultValue = "2000",
                description = "Size of each value. Default: ${DEFAULT-VALUE}")
        private int valueSize;

        @Option(names = "--plot", paramLabel = "FILE", description = "Also draw each put of the first round as PNG")
        private @Nullable Path plot;

        @Option(
                names = "--heartbeat-interval",
                paramLabel = "MS",
                defaultValue = "100",
                description = "Given to all servers. Default: ${DEFAULT-VALUE}")
        private int heartbeatMillis;

        @Option(
                names = "--election-timeout",
                paramLabel = "MS",
                defaultValue = "1000",
                description = "Given to all servers. Default: ${DEFAULT-VALUE}")
        private int electionMillis;

        @Option(
                names = "--interval",
                paramLabel = "TIME",
                defaultValue = "50ms",
                description =
                        "Interval between two puts to a member; this is the precision of the result. Default: ${DEFAULT-VALUE}")
        private Duration interval = Duration.ZERO;

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                defaultValue = "2s",
                description = "Timeout of a put. Default: ${DEFAULT-VALUE}")
        private Duration timeout = Duration.ZERO;

        @Option(
                names = "--settle",
                paramLabel = "TIME",
                defaultValue = "4s",
                description = "Time without faults before the leader fails. Default: ${DEFAULT-VALUE}")
        private Duration settle = Duration.ZERO;

        @Override
        int members() {
            return super.members() == 1 ? 3 : super.members();
        }

        @Override
        List<String> argumentsOfAll() {
            return List.of(
                    "--heartbeat-interval",
                    Integer.toString(heartbeatMillis),
                    "--election-timeout",
                    Integer.toString(electionMillis));
        }

        @Override
        int rounds() {
            return rounds;
        }

        @Override
        Measurements measure(Comparison comparison) throws IOException, InterruptedException {
            if (Security.tls() != null) {
                throw new IOException("failover reads the servers' metrics without TLS: leave out --tls");
            }
            Failover.Results results = comparison.failover(new Failover(
                    faults.isEmpty() ? List.of(Fault.values()) : faults,
                    interval,
                    timeout,
                    settle,
                    duration,
                    noFaultDuration,
                    valueSize,
                    pauses,
                    loadRate == null ? OptionalInt.empty() : OptionalInt.of(loadRate)));
            if (plot != null && !results.impacts().isEmpty()) {
                Plots.faults(results.impacts(), List.of(KVORUM, ETCD), timeout, plot);
            }
            return results.table();
        }
    }
}
