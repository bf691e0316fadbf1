// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.examples.KarafCluster.NAMES;
import static org.kvorum.itests.examples.KarafCluster.base64;
import static org.kvorum.itests.examples.KarafCluster.fields;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/**
 * Runs the example of docs/extend/karaf-cluster.md by its script, and injects faults. It prints the failover times, and
 * asserts none. To measure them, {@code -Dkvorum.rounds=N} repeats the faults for a Raft leader and a follower. It also
 * uses the election timeout of the example, which is too short for a busy machine.
 */
@EnabledOnOs(OS.LINUX)
@Needs(Program.PS)
@Tag("gate")
final class KarafClusterExampleTest {
    private static final int ROUNDS = Integer.getInteger("kvorum.rounds", 0);
    private static final String ELECTION = "etc/org.kvorum.leader-job.cfg";
    private static final String ELECTION_KEYS = "osgi/elections/job";
    private static final Pattern JOB_EVENT =
            Pattern.compile("(\\S+) (n\\d) (?:job|write) (activated|deactivated|refused), token (\\d+)");

    private final KarafCluster cluster = new KarafCluster(ROUNDS > 0 ? "" : "1500");

    /** The tokens of the singletons that were killed or paused. Only they may still be active when the next starts. */
    private final Set<Long> interrupted = new HashSet<>();

    private int greetings;

    private record Event(LocalTime time, String name, String what, long token) {
        Event(MatchResult line) {
            this(LocalTime.parse(line.group(1)), line.group(2), line.group(3), Long.parseLong(line.group(4)));
        }
    }

    KarafClusterExampleTest() throws IOException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Timeout(3600)
    void theSingletonFailsOverAndTheConfigurationsConverge() throws Exception {
        assertThat(cluster.example.resolve("pom.xml"))
                .content()
                .contains("<karaf.version>" + System.getProperty("karaf.version") + "<")
                .contains("<kvorum.version>" + System.getProperty("kvorum.version") + "<");

        // No lease expires during the rolling restart, so each failover there shows an orderly release.
        var election = Files.readString(cluster.example.resolve(ELECTION));
        Files.writeString(cluster.example.resolve(ELECTION), "ttl = 86400\n");
        assertThat(cluster.run("up")).contains("The cluster is running", cluster.clientUrl("n1"));
        assertThat(cluster.processes()).hasSize(3);
        theBundleImportsNothingFromKvorum();
        for (var name : NAMES) {
            cluster.network.introduce(Long.parseUnsignedLong(id(name)), name);
        }
        configure("n1");
        settle();

        transferPastABrokenContainer();
        rollingRestart(election);
        for (int i = 0; i < 2 * ROUNDS; i++) {
            stop(i % 2 == 0, election);
        }
        for (int i = 0; i < Math.max(1, 2 * ROUNDS); i++) {
            kill(i % 2 == 0);
            partition(i % 2 == 0);
        }
        var paused = pause();

        cluster.run("down");
        assertThat(cluster.processes()).isEmpty();
        checkHistory(paused);
    }

    private void theBundleImportsNothingFromKvorum() throws IOException {
        try (var jar = new JarFile(
                cluster.example.resolve("target/example.cluster-1.0.0.jar").toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Import-Package"))
                    .contains("org.osgi.service.condition")
                    .doesNotContain("kvorum");
        }
    }

    /** Restarts each container with the TTL of the example. The first is next in line, and must leave the queue. */
    private void rollingRestart(String election) throws Exception {
        var next = candidates("n1").get(1);
        cluster.run("stop " + next);
        cluster.await(next + " has left", () -> !candidates(other(next)).contains(next));
        assertThat(candidates(other(next))).hasSize(2);
        assertThat(values(other(next), "osgi/frameworks")).hasSize(2).doesNotContain(next);
        Files.writeString(cluster.directory.resolve(next).resolve(ELECTION), election);
        cleanStart(next);
        stop(true, election);
        stop(false, election);
    }

    /** Starts a stopped container with {@code karaf clean}. Its member must still have its own data. */
    private void cleanStart(String name) throws Exception {
        var home = cluster.directory.resolve(name);
        var cached = Files.createFile(home.resolve("data/mark"));
        var durable = Files.createFile(home.resolve("kvorum/member/mark"));
        cluster.run("clean " + name);
        configure(other(name));
        settle();
        assertThat(cached).doesNotExist();
        assertThat(durable).exists();
        assertThat(home.resolve("data/log/karaf.log")).content().doesNotContain("in a cache of the container");
    }

    /** The job throws in the container that is next in line, so the third one gets it. */
    private void transferPastABrokenContainer() throws Exception {
        // A container whose bundle has started last may have left the queue for a moment.
        settle();
        var old = singleton(false);
        var queue = candidates("n1");
        var broken = queue.get(1);
        var file = Files.createFile(cluster.directory.resolve(broken).resolve("broken"));
        assertThat(cluster.run("shell " + old.name() + " kvorum:elections transfer job </dev/null"))
                .containsIgnoringCase("new leader");
        assertThat(successor(old).name()).isEqualTo(queue.get(2));
        awaitLast(broken, "job ", "failed to start");
        var log = cluster.directory.resolve(broken).resolve("data/log/karaf.log");
        var warned = Pattern.compile("WARN .*example.cluster.Job").asPredicate();
        cluster.await("the failure is logged", () -> warned.test(Files.readString(log, ISO_8859_1)));
        Files.delete(file);
        // The command shows no leader if its read takes two seconds.
        var leads = Pattern.compile("job\\W+" + queue.get(2)).asPredicate();
        var command = "shell " + broken + " kvorum:elections";
        cluster.await("the shell shows the leader", () -> leads.test(cluster.run(command)));
        settle();
    }

    private void stop(boolean raftLeader, String election) throws Exception {
        var old = singleton(raftLeader);
        var start = LocalTime.now(ZoneId.systemDefault());
        cluster.run("stop " + old.name());
        var next = successor(old);
        report("stop", raftLeader, start, next);
        report(
                "stop, from the deactivation",
                raftLeader,
                awaitEvent("deactivated", old).time(),
                next);
        Files.writeString(cluster.directory.resolve(old.name()).resolve(ELECTION), election);
        cluster.run("start " + old.name());
        settle();
    }

    private void kill(boolean raftLeader) throws Exception {
        var old = singleton(raftLeader);
        awaitRenewal(old);
        var start = LocalTime.now(ZoneId.systemDefault());
        cluster.run("kill " + old.name());
        interrupted.add(old.token());
        var next = successor(old);
        report("kill", raftLeader, start, next);
        configure(next.name());
        awaitLast(next.name(), "frameworks: ", String.join(" ", others(old.name())));
        cluster.run("up");
        settle();
    }

    /** For a measurement, waits for the worst time for a fault: just after a renewal. */
    private void awaitRenewal(Event singleton) throws Exception {
        if (ROUNDS == 0) {
            return;
        }
        var lease = fields(
                "lease",
                cluster.post(singleton.name(), "election/leader", "{\"name\":\"" + base64(ELECTION_KEYS) + "\"}"));
        var last = new int[] {Integer.MAX_VALUE};
        cluster.await("the lease is renewed", () -> {
            int before = last[0];
            var state = cluster.post(singleton.name(), "lease/timetolive", "{\"ID\":\"" + lease.get(0) + "\"}");
            last[0] = Integer.parseInt(fields("TTL", state).get(0));
            return last[0] > before;
        });
    }

    private void partition(boolean raftLeader) throws Exception {
        var old = singleton(raftLeader);
        awaitRenewal(old);
        var start = LocalTime.now(ZoneId.systemDefault());
        others(old.name()).forEach(name -> cluster.network.stallBoth(old.name(), name));
        var next = successor(old);
        report("partition", raftLeader, start, next);
        configure(next.name());
        awaitEvent("deactivated", old);
        cluster.network.heal();
        settle();
    }

    private Event pause() throws Exception {
        var old = singleton(false);
        var start = LocalTime.now(ZoneId.systemDefault());
        // A process that is paused with the lock of the database would block its successor.
        try (var database =
                new RandomAccessFile(cluster.directory.resolve("database").toFile(), "rw")) {
            var _ = database.getChannel().lock();
            cluster.run("pause " + old.name());
            var status = Path.of("/proc", cluster.pid(old.name()), "status");
            cluster.await(
                    "it is paused", () -> Files.readString(status, ISO_8859_1).contains("(stopped)"));
        }
        interrupted.add(old.token());
        var next = successor(old);
        report("pause", false, start, next);
        configure(next.name());
        cluster.run("resume " + old.name());
        awaitEvent("refused", old);
        awaitEvent("deactivated", old);
        settle();
        return old;
    }

    /** The order of the lines is the order of the events, so this needs no clock. */
    private void checkHistory(Event paused) throws IOException {
        var active = new HashSet<Long>();
        long last = 0;
        for (var event : history()) {
            var as = event + " in\n" + String.join("\n", cluster.events());
            switch (event.what()) {
                case "activated" -> {
                    assertThat(active).as(as).isSubsetOf(interrupted);
                    assertThat(event.token()).as(as).isGreaterThan(last);
                    last = event.token();
                    active.add(last);
                }
                case "deactivated" ->
                    assertThat(active.remove(event.token())).as(as).isTrue();
                default -> assertThat(event.token()).as(as).isEqualTo(paused.token());
            }
        }
        assertThat(active).isSubsetOf(interrupted).doesNotContain(paused.token());
        assertThat(cluster.events()).noneMatch(line -> line.contains("write failed"));
    }

    /** Waits until all containers campaign, list each other, and have the last configuration. */
    private void settle() throws Exception {
        cluster.await(
                "all containers campaign",
                () -> candidates("n1").stream().sorted().toList().equals(NAMES));
        for (var name : NAMES) {
            awaitLast(name, "frameworks: ", String.join(" ", NAMES));
            awaitLast(name, "greeting: ", "number " + greetings);
        }
    }

    private void configure(String name) throws Exception {
        var value = base64("{\"greeting\": \"number " + ++greetings + "\"}");
        cluster.post(
                name, "kv/put", "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("conf/example.greeter"), value));
    }

    private void awaitLast(String name, String label, String expected) throws Exception {
        cluster.await(
                name + " reports " + label + expected,
                () -> cluster.events().stream()
                        .filter(line -> line.contains(" " + name + " " + label))
                        .reduce("", (first, second) -> second)
                        .endsWith(label + expected));
    }

    /**
     * Returns the activation of the singleton, after the Raft leadership has moved to its container or away from it.
     */
    private Event singleton(boolean raftLeader) throws Exception {
        var found = new ArrayList<Event>();
        cluster.await("the singleton is active", () -> {
            var name = candidates("n1").stream().findFirst().orElse("n1");
            var target = id(raftLeader ? name : other(name));
            for (var member : NAMES) {
                // Only the leader accepts it.
                cluster.tryPost(member, "maintenance/transfer-leadership", "{\"targetID\":\"" + target + "\"}");
            }
            var history = history().stream()
                    .filter(event -> event.name().equals(name))
                    .toList();
            return fields("leader", cluster.post(name, "maintenance/status", "{}"))
                            .contains(target)
                    && !history.isEmpty()
                    && history.get(history.size() - 1).what().equals("activated")
                    && found.add(history.get(history.size() - 1));
        });
        return found.get(0);
    }

    /** Waits until another container has been activated, and has written to the database. */
    private Event successor(Event old) throws Exception {
        var database = cluster.directory.resolve("database");
        cluster.await(
                "a successor of " + old + " writes",
                () -> Files.readAllLines(database).stream().anyMatch(row -> Long.parseLong(row) > old.token()));
        var next = history().stream()
                .filter(event -> event.token() > old.token())
                .findFirst()
                .orElseThrow();
        assertThat(next.name()).isNotEqualTo(old.name());
        return next;
    }

    private Event awaitEvent(String what, Event activation) throws Exception {
        var found = new ArrayList<Event>();
        cluster.await(
                activation + " is " + what,
                () -> found.addAll(history().stream()
                        .filter(event -> event.what().equals(what) && event.token() == activation.token())
                        .toList()));
        return found.get(0);
    }

    private List<Event> history() throws IOException {
        return cluster.events().stream()
                .flatMap(line -> JOB_EVENT.matcher(line).results())
                .map(Event::new)
                .toList();
    }

    private List<String> candidates(String member) throws Exception {
        return values(member, ELECTION_KEYS);
    }

    /** Returns the values of the keys in a directory, oldest first. */
    private List<String> values(String member, String directory) throws Exception {
        var range = "{\"key\":\"%s\",\"range_end\":\"%s\",\"sort_target\":\"CREATE\",\"sort_order\":\"ASCEND\"}"
                .formatted(base64(directory + "/"), base64(directory + "0"));
        return fields("value", cluster.post(member, "kv/range", range)).stream()
                .map(value -> new String(Base64.getDecoder().decode(value), UTF_8))
                .toList();
    }

    private String id(String name) throws Exception {
        return fields("member_id", cluster.post(name, "maintenance/status", "{}"))
                .get(0);
    }

    private static List<String> others(String name) {
        return NAMES.stream().filter(other -> !other.equals(name)).toList();
    }

    private static String other(String name) {
        return others(name).get(0);
    }

    private static void report(String fault, boolean raftLeader, LocalTime start, Event activation) {
        System.out.printf(
                "failover after %s (Raft %s): %d ms%n",
                fault,
                raftLeader ? "leader" : "follower",
                Duration.between(start, activation.time()).toMillis());
    }
}
