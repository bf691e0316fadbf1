// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.CpuDelays.Cause;
import org.kvorum.itests.support.Await;
import org.kvorum.tls.TestCertificates;

/**
 * Injects each fault into a cluster of its own. The doctor must find nothing before the fault, name its cause and
 * nothing else during it, and find nothing after the recovery. {@code -Dkvorum.fault=TEXT} selects faults by name.
 */
@Tag("full")
final class DoctorFaultsTest {
    /** The clusters mostly wait, so several run at the same time. */
    private static final int CLUSTERS = 7;

    /**
     * No load on the machine can cause these findings. So they must not appear even briefly, unless they are expected.
     */
    private static final String NEVER = "^(cpu|clock|certificate|space|data|version|membership) ";

    private static final String CUT_OFF = "^network m3: It has no leader";

    private final ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS);

    @TempDir
    private Path directory;

    private static Stream<Fault> faults() {
        return Stream.of(
                // processes
                fault("a member crashes", c -> c.m(3).server.kill())
                        .names("^member m3: Unreachable.*connection refused")
                        .recovery(c -> c.m(3).start()),
                fault("the leader crashes", c -> {
                            c.ctl("Leadership transferred", "move-leader", c.m(3).id());
                            c.m(3).server.kill();
                        })
                        .names("^member m3: Unreachable")
                        .recovery(c -> c.m(3).start()),
                fault(
                                "two members stop",
                                c -> Stream.of(2, 3).forEach(m -> c.m(m).server.close()))
                        .names(
                                "^quorum : .*most recent data is m1",
                                "^member m2: Unreachable",
                                "^member m3: Unreachable")
                        .recovery(c -> Stream.of(2, 3).forEach(m -> c.m(m).start())),
                fault("the apply thread hangs", c -> c.m(3).host.taskMillis.put("kvorum-apply", 600_000L))
                        .names("^member m3: .*stalled: the thread .*apply"),
                // network
                fault("a firewall rejects a member", c -> c.links(Link.RESET, (from, to) -> from == 3 || to == 3))
                        .names(
                                "^network m3: No peer connection to m1, m2",
                                "^network m1: No peer connection to m3\\.",
                                "^network m2: No peer connection to m3\\.",
                                CUT_OFF),
                fault("all packets of a member are lost", c -> c.links(Link.SILENT, (from, to) -> from == 3 || to == 3))
                        .names(
                                "^network m3: No peer connection to m1, m2",
                                "^network m1: No peer connection to m3\\.",
                                "^network m2: No peer connection to m3\\.",
                                CUT_OFF),
                fault("one link is cut", c -> c.links(Link.RESET, (from, to) -> from + to == 5))
                        .names("^network m2: No peer connection to m3\\.", "^network m3: No peer connection to m2\\.")
                        .allows("^network m[23]: It has no leader"),
                fault("a peer port is closed", c -> c.links(Link.RESET, (from, to) -> to == 3))
                        .names("^network m1: No peer connection to m3\\.", "^network m2: No peer connection to m3\\."),
                fault(
                                "requests time out after the streams are back",
                                c -> c.links(Link.LOSING_REQUESTS, (from, to) -> true))
                        .names("^quorum : ", "^network : No peer connection between m1 and m2, m1 and m3, m2 and m3")
                        .allows("^member m.: Unreachable")
                        .recovery(c -> {
                            c.heal();
                            Thread.sleep(6000);
                        })
                        .then(c -> c.ctl(
                                " to cluster ", "member", "add", "m4", "--learner", "--peer-urls=http://127.0.0.1:1")),
                fault("all links drop large packets", c -> c.links(Link.DROPPING_LARGE, (from, to) -> true))
                        .names(
                                "^quorum : ",
                                "^network : Large packets are dropped between m1 and m2, m1 and m3, m2 and m3"),
                fault("a link is slow", c -> c.links(Link.SLOW, (from, to) -> from + to == 5))
                        .names("^network m2: Slow network.* ms to m3\\.", "^network m3: Slow network.* ms to m2\\."),
                fault(
                                "a peer URL is changed to a closed port",
                                c -> c.ctl("updated", "member", "update", "m3", "--peer-urls=http://127.0.0.1:1"))
                        .names(
                                "^network m1: It cannot open new connections to m3 at http://127.0.0.1:1;",
                                "^network m2: It cannot open new connections to m3")
                        .recovery(c -> c.ctl("updated", "member", "update", "m3", "--peer-urls=" + c.m(3).peerUrl())),
                fault("a client URL is wrong", c -> c.m(3).restart("advertise-client-urls", "http://127.0.0.1:1"))
                        .names("^access m3: .*--advertise-client-urls")
                        .recovery(c -> c.m(3).restart("advertise-client-urls", c.m(3).url())),
                // disk
                fault("the disk of an idle member is slow", c -> c.m(3).host.syncMillis = 200)
                        .names("^disk m3: Slow disk"),
                fault("the disk of a busy member is very slow", c -> {
                            c.write(1);
                            c.m(3).host.syncMillis = 700;
                        })
                        .names("^disk m3: Slow disk")
                        .allows("^lag "),
                fault("a disk hangs", c -> c.m(3).host.syncMillis = 600_000)
                        .names("^member m3: .*stalled: the (WAL disk|thread .*wal)"),
                // CPU
                lackOfCpu("other processes use all CPUs", Cause.STARVATION, "CPU starvation"),
                lackOfCpu("the CPU limit is too low", Cause.THROTTLING, "CPU throttling"),
                lackOfCpu("garbage collections take long", Cause.GC, "JVM pauses"),
                fault("the process is suspended again and again", c -> {
                            c.m(3).host.cpuDelay = Cause.SUSPENSION;
                            c.m(3).host.taskMillis.put("kvorum-watchdog", 200L);
                        })
                        .names("^cpu m3: Process pauses"),
                fault("one member lacks CPU, and another has a slow disk", c -> {
                            c.m(2).host.cpuDelay = Cause.STARVATION;
                            c.m(3).host.syncMillis = 200;
                        })
                        .names("^cpu m2: CPU starvation", "^disk m3: Slow disk"),
                // space
                fault("other programs fill the disk", c -> c.m(3).host.freeBytes = 5_000_000)
                        .names("^space m3: .*other files 100 GB.*remove other files")
                        .never("Delete keys|defrag"),
                fault(
                                "the database reaches its quota",
                                c -> c.ctl("space exceeded", "put", "/large/key", "x".repeat(100_000)))
                        .flags("quota-backend-bytes", "1000000")
                        .names("^space : The NOSPACE alarm")
                        .allows("^space m.: .*raise --quota-backend-bytes")
                        .recovery(c -> {
                            var deleted = c.ctl("revision", "del", "/large/key", "-w", "json");
                            c.ctl(
                                    "compacted",
                                    "compaction",
                                    "--physical",
                                    deleted.replaceAll(".*\"revision\":(\\d+).*", "$1"));
                            c.ctl("Finished", "defrag");
                            c.ctl("NOSPACE", "alarm", "disarm");
                        }),
                // data
                fault("the WAL is deleted", c -> Files.move(wal(c), c.directory.resolve("moved")))
                        .names("^data m3: .*corrupt.*wal was deleted or moved")
                        .recovery(c -> {
                            c.m(3).server.kill();
                            Files.move(c.directory.resolve("moved"), wal(c));
                            c.m(3).start();
                        }),
                fault("the backup target is not writable", c -> {
                            Files.move(c.directory.resolve("backup"), c.directory.resolve("moved"));
                            Files.writeString(c.directory.resolve("backup"), "not a directory");
                            c.write(1);
                        })
                        .flags("backup-to", "file://DIR/backup", "backup-log-interval", "200ms")
                        .names("^backup ")
                        .recovery(c -> {
                            Files.delete(c.directory.resolve("backup"));
                            Files.move(c.directory.resolve("moved"), c.directory.resolve("backup"));
                        }),
                // configuration
                fault("a clock is ahead", c -> c.m(3).host.clockOffset = Duration.ofMinutes(5))
                        .names("^clock : Clock skew: m3 is at least . minutes ahead"),
                fault("a certificate expires", c -> issue(c, Duration.ofDays(3)))
                        .flags(
                                "listen-client-urls",
                                "https://127.0.0.1:0",
                                "cert-file",
                                "DIR/member.pem",
                                "key-file",
                                "DIR/member.key")
                        .names("^certificate m.: .*client port expires in 2 days")
                        .recovery(c -> issue(c, Duration.ofDays(90))),
                fault("an endpoint is of another cluster", c -> c.endpoints.add(c.foreignMember()))
                        .names("^membership http.*a different cluster")
                        .recovery(c -> c.endpoints.remove(1)),
                fault(
                                "a new member is never started",
                                c -> c.ctl(" to cluster ", "member", "add", "m4", "--peer-urls=http://127.0.0.1:1"))
                        .names("^member \\w+: .*it has never started")
                        .recovery(c -> c.ctl(
                                "removed",
                                "member",
                                "remove",
                                c.ctl("unstarted", "member", "list").replaceAll(".*?(\\w+), unstarted.*", "$1"))),
                // no fault
                fault("the cluster is busy", c -> {
                            c.write(50);
                            Thread.sleep(13_000);
                        })
                        .flags("auto-repair", "true"));
    }

    /** The member measures slow fsyncs and round trips, as it does when it cannot run. */
    private static Fault lackOfCpu(String name, Cause cause, String words) {
        return fault(name, c -> {
                    c.m(3).host.cpuDelay = cause;
                    c.m(3).host.syncMillis = 150;
                    c.links(Link.SLOW, (from, to) -> from == 3 || to == 3);
                })
                .names("^cpu m3: " + words + ".*high WAL fsync latency and high round-trip times")
                .allows("^cpu m3: " + words)
                .never("^disk m3|^network m3: Slow|Slow network.* to m3");
    }

    private static Path wal(FaultyCluster cluster) {
        return cluster.directory.resolve("m3/member/wal");
    }

    private static void issue(FaultyCluster cluster, Duration validity) {
        TestCertificates.authority(cluster.directory, "ca")
                .issueUntil(Instant.now().plus(validity), "member", "127.0.0.1");
    }

    @TestFactory
    List<DynamicTest> namesTheCauseOfEachFault() {
        return faults().filter(fault -> fault.name.contains(System.getProperty("kvorum.fault", "")))
                .map(fault -> {
                    var result = threads.submit(() -> fault.run(Files.createTempDirectory(directory, "cluster")));
                    return DynamicTest.dynamicTest(fault.name, result::get);
                })
                .toList();
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        assertThat(threads.awaitTermination(5, TimeUnit.MINUTES)).isTrue();
    }

    private static Fault fault(String name, Step injection) {
        return new Fault(name, injection);
    }

    private interface Step {
        void run(FaultyCluster cluster) throws IOException, InterruptedException;
    }

    /** A row of the table. Findings are described by regular expressions. */
    private static final class Fault {
        private final String name;
        private final Step injection;
        private Step recovery = FaultyCluster::heal;
        private Step last = cluster -> {};
        private List<String> flags = List.of();
        private final List<String> causes = new ArrayList<>();
        private final List<String> allowed = new ArrayList<>();
        private final List<String> forbidden = new ArrayList<>();

        Fault(String name, Step injection) {
            this.name = name;
            this.injection = injection;
        }

        Fault flags(String... namesAndValues) {
            flags = List.of(namesAndValues);
            return this;
        }

        /** The doctor must report all of these at the same time. */
        Fault names(String... findings) {
            causes.addAll(List.of(findings));
            return allows(findings);
        }

        /** The doctor may also report these effects of the fault. */
        Fault allows(String... findings) {
            allowed.addAll(List.of(findings));
            return this;
        }

        /** The doctor must not report this false cause, also not while the fault begins or ends. */
        Fault never(String finding) {
            forbidden.add(finding);
            return this;
        }

        Fault recovery(Step step) {
            recovery = step;
            return this;
        }

        /** This must work after the recovery. */
        Fault then(Step step) {
            last = step;
            return this;
        }

        Path run(Path directory) throws IOException, InterruptedException {
            try (var cluster = new FaultyCluster(directory)) {
                issue(cluster, Duration.ofDays(90));
                cluster.start(flags);
                // On a busy machine, the first round trips and fsyncs are really slow.
                await(cluster, "before", List.of(), List::isEmpty);
                injection.run(cluster);
                await(
                        cluster,
                        "during",
                        forbidden,
                        found -> found.stream().allMatch(finding -> matches(allowed, finding))
                                && causes.stream()
                                        .allMatch(cause ->
                                                found.stream().anyMatch(finding -> matches(List.of(cause), finding))));
                recovery.run(cluster);
                await(cluster, "after", forbidden, List::isEmpty);
                last.run(cluster);
            }
            return directory;
        }

        private void await(FaultyCluster cluster, String phase, List<String> wrong, Predicate<List<String>> expected) {
            Await.every(1).atMost(Duration.ofSeconds(90)).until(() -> phase + ": " + name, cluster::findings, found -> {
                assertThat(found)
                        .as("false causes %s: %s", phase, name)
                        .noneMatch(finding -> matches(wrong, finding)
                                || (matches(List.of(NEVER), finding) && !matches(allowed, finding)));
                return expected.test(found);
            });
        }

        private static boolean matches(List<String> patterns, String finding) {
            return patterns.stream()
                    .anyMatch(
                            pattern -> Pattern.compile(pattern).matcher(finding).find());
        }
    }
}
