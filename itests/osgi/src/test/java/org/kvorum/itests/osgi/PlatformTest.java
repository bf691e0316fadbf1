// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.faulty.StillbornEngine;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.ShellClient;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/** The platform for operators: Gogo commands, configurations, and several members in one framework. */
@Tag("full")
class PlatformTest {
    private static final String FACTORY = "org.osgi.service.cm.ManagedServiceFactory";
    private static final long PAUSE_MILLIS = 20;

    @TempDir
    private Path directory;

    private KvorumFramework framework;
    private ShellClient shell;

    @BeforeEach
    void start() throws Exception {
        var seat = Seat.free(directory, "m");
        framework = KvorumFramework.start(seat).awaitReady();
        framework.startPlatform();
        assertThat(framework.awaitService(FACTORY, KvorumFramework.TIMEOUT)).isTrue();
        shell = connect();
    }

    private ShellClient connect() throws Exception {
        return new ShellClient(framework.seat().dataDir());
    }

    @AfterEach
    void stop() throws Exception {
        shell.close();
        framework.close();
    }

    @Test
    void theShellWorksOnKeysAndUsers() throws Throwable {
        inOneFramework(
                this::commandsOfEtcdctlRunOnTheMember,
                this::keysAndBundlesAreCompletedAndTablesFitTheTerminal,
                this::valuesAreStoredAsTypedOrRefused,
                this::anotherShellStoresValuesAsTypedAndKeepsItsOwnSettings,
                this::kvorumsCommandsArePreferred,
                this::usersAndRolesAreManagedWithoutAPassword);
    }

    @Test
    void theShellShowsAndChangesThePlatform() throws Throwable {
        inOneFramework(
                this::theConsensusStateIsShown,
                this::theShellGreetsExplainsAndFailsInPlainWords,
                this::theSettingsAreDescribedForTools,
                this::aBundleAddsAPageToTheConsoleInTheBrowser,
                this::theDataIsMovedToAnotherEngine,
                this::bundlesAreChangedByNumber);
    }

    /** Starting a framework takes much longer than these checks. Each begins without keys. */
    private void inOneFramework(Executable... checks) throws Throwable {
        for (var check : checks) {
            assertThat(shell.run("del '' --from-key")).matches("\\d+\n");
            check.execute();
        }
    }

    private void commandsOfEtcdctlRunOnTheMember() throws Exception {
        assertThat(shell.run("put greeting hello")).isEqualTo("OK\n");
        assertThat(shell.run("get greeting")).isEqualTo("greeting\nhello\n");
        assertThat(shell.run("get greeting --json")).contains("\"kvs\":[{\"key\":\"Z3JlZXRpbmc=\"");
        assertThat(shell.run("put greeting bye --prev-kv")).isEqualTo("OK\ngreeting\nhello\n");
        assertThat(shell.run("get gree --prefix --print-value-only")).isEqualTo("bye\n");
        assertThat(shell.run("del greeting")).isEqualTo("1\n");
        assertThat(shell.run("lease grant 60")).matches("lease [0-9a-f]{16} granted with TTL\\(60s\\)\n");
        assertThat(shell.run("lease list")).startsWith("found 1 leases\n");
        assertThat(shell.run("member list"))
                .contains("STATUS", "started", framework.seat().peerUrl());
        assertThat(shell.run("endpoint status")).contains("ENDPOINT", "3.7.5", "true");
        assertThat(shell.run("status --json")).contains("\"leader\":");
        assertThat(shell.run("endpoint health")).contains("HEALTH");
        assertThat(shell.run("compact 3")).isEqualTo("compacted revision 3\n");
        assertThat(shell.run("get greeting --rev 2"))
                .contains("etcdserver: mvcc: required revision has been compacted");
        assertThat(shell.run("alarm list")).isEmpty();
        assertThat(shell.run("defrag")).startsWith("Finished defragmenting etcd member");
        var file = directory.resolve("saved.db");
        assertThat(shell.run("snapshot save " + file)).contains("Snapshot saved at " + file);
        assertThat(file).isNotEmptyFile();
        assertThat(shell.run("put")).contains("KEY is missing");
    }

    private void keysAndBundlesAreCompletedAndTablesFitTheTerminal() throws Exception {
        shell.run("put a/b/1 v ; put a/b/2 v ; put a/c v ; put 'a/with space' v ; put b v");

        assertThat(shell.complete("get ")).containsExactly("a/", "b");
        assertThat(shell.complete("del --prefix --member m a/")).containsExactly("a/b/", "a/c");
        assertThat(shell.complete("put b ")).isEmpty();
        assertThat(shell.complete("stop org.k")).contains("org.kvorum.lock");
        for (var command : List.of("status", "member list", "platform", "config describe")) {
            assertThat(shell.run(command, 80).lines()).as(command).allMatch(line -> line.length() <= 80);
        }
        assertThat(shell.run("status | grep 3.7.5", 80)).hasLineCount(1).hasSizeGreaterThan(80);
    }

    /** A command with the same name as one of Kvorum's, like Gogo's own {@code watch}. */
    public static final class Namesake {
        public String put(String key, String value) {
            return key + value;
        }
    }

    private void kvorumsCommandsArePreferred() throws Exception {
        framework
                .context()
                .registerService(
                        Object.class,
                        new Namesake(),
                        FrameworkUtil.asDictionary(
                                Map.of("osgi.command.scope", "gogo", "osgi.command.function", "put")));
        assertThat(shell.run("put a b")).isEqualTo("OK\n");
        assertThat(shell.run("gogo:put a b")).isEqualTo("ab\n");
    }

    private void valuesAreStoredAsTypedOrRefused() throws Exception {
        var words =
                "null true 007 1.50 1e3 {\"x\":1} [1,2] (stop) $HOME ${x} a*b ~ a\\b a;b a|b a>b a=b = #f it's é😀 %(1+1)";
        for (var word : words.split(" ", -1)) {
            assertThat(shell.run("put " + word + " " + word + " ; get " + word))
                    .isEqualTo("OK\n" + word + "\n" + word + "\n");
        }
        assertThat(shell.run("put k two words")).startsWith("Error: unexpected argument \"words\"");
        assertThat(shell.run("txn\n\nput k two words")).startsWith("Error: unexpected argument \"words\"");
        assertThat(shell.run("put k")).startsWith("Error: VALUE is missing");
        assertThat(shell.run("get k")).isEmpty();
        assertThat(shell.run("echo piped | put k ; get k")).isEqualTo("OK\nk\npiped\n\n");
        assertThat(shell.run("echo {\"x\":$1} | put k ; get k | grep \"x\":")).startsWith("Error: a space must follow");
        assertThat(shell.run("echo {\"x\":$1} | put k ; get k | grep x")).isEqualTo("OK\n{\"x\":$1}\n");
        var file = Files.write(directory.resolve("bytes"), new byte[] {'\r', '\n', -1, 0});
        assertThat(shell.run("cat " + file + " | put k ; get k -w json")).contains("\"DQr/AA==\"");
    }

    /** As Karaf does it: a session of Gogo that Kvorum has not prepared. */
    private void anotherShellStoresValuesAsTypedAndKeepsItsOwnSettings() throws Exception {
        var name = "org.apache.felix.service.command.CommandProcessor";
        var processor = framework.context().getService(framework.context().getAllServiceReferences(name, null)[0]);
        var session = processor
                .getClass()
                .getMethod("createSession", InputStream.class, OutputStream.class, OutputStream.class)
                .invoke(processor, InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err);
        var execute = session.getClass().getMethod("execute", CharSequence.class);

        execute.invoke(session, "kvorum:put a {\"x\":1}; kvorum:put b null; v = 'x y'; kvorum:put c $v");

        assertThat(shell.run("get a d --print-value-only")).isEqualTo("{\"x\":1}\nnull\nx y\n");
        assertThatThrownBy(() -> execute.invoke(session, "kvorum:put d $unset"))
                .cause()
                .hasMessageContaining("an undefined variable");
        assertThat(execute.invoke(session, "$SCOPE")).isNull();
        assertThat(execute.invoke(session, "help")).asString().contains("felix:lb");
    }

    private void theShellGreetsExplainsAndFailsInPlainWords() throws Exception {
        assertThat(shell.greeting()).startsWith("Kvorum ").contains("member m", "'help'");
        assertThat(shell.run("help")).containsPattern("(?s)Keys\n  put KEY VALUE +Write a key\n.*\nBundles\n");
        assertThat(shell.run("help access")).contains("  user ").doesNotContain("  put ");
        assertThat(shell.run("help lease grant")).contains("lease grant [FLAGS] SECONDS");
        assertThat(shell.run("storage --help")).contains("storage switch ENGINE");
        assertThat(shell.run("stauts")).startsWith("Error: unknown command \"stauts\", did you mean start or status?");
        for (var line : List.of(
                "install /no/file",
                "stop 999",
                "stop",
                "headers 999",
                "update 1 /no/file",
                "update 0",
                "update org.kvorum.lock " + Distribution.bundle("org.kvorum.watch"),
                "update org.kvorum.lock " + Files.writeString(directory.resolve("junk"), "junk"),
                "stop org.apache.felix.scr",
                "uninstall org.kvorum.raft",
                "cat /no/file",
                "grep",
                "config get nosuch",
                "get k > /no/file",
                "member nosuch | grep x",
                "nosuch | grep x",
                "storage switch memory now",
                "lb (",
                "help nosuch")) {
            assertThat(shell.run(line)).as(line).startsWith("Error: ").doesNotContain("Exception", "coerce", "java.");
        }
        assertThat(shell.run("storage")).contains("bbolt");
    }

    private void bundlesAreChangedByNumber() throws Exception {
        var bundle = framework.bundle("org.kvorum.lock");
        long id = bundle.getBundleId();

        assertThat(shell.run("headers " + id)).contains("Bundle-SymbolicName = org.kvorum.lock");
        assertThat(shell.run("stop " + id)).isEqualTo("stopped org.kvorum.lock\n");
        assertThat(bundle.getState()).isEqualTo(Bundle.RESOLVED);
        assertThat(shell.run("start " + id)).isEqualTo("started org.kvorum.lock\n");
        var newer = TestBundles.newer(directory, Distribution.bundle("org.kvorum.lock"));
        assertThat(shell.run("update " + id + " " + newer)).startsWith("updated org.kvorum.lock to ");
        assertThat(bundle.getEntry(TestBundles.MARK)).isNotNull();
        assertThat(shell.run("refresh")).doesNotContain("Error");
        assertThat(shell.run("resolve")).isEqualTo("resolved\n");
    }

    private void usersAndRolesAreManagedWithoutAPassword() throws Exception {
        assertThat(shell.run("user add root:secret ; role add reader ; auth enable"))
                .endsWith("Authentication Enabled\n");

        assertThat(shell.run("auth status")).startsWith("Authentication Status: true");
        assertThat(shell.run("user list ; role list")).isEqualTo("root\nreader\nroot\n");
        assertThat(shell.run("user add bob")).contains("use NAME:PASSWORD");
    }

    @Test
    void thePlatformSaysWhyAnEngineCannotBeUsed() throws Exception {
        framework
                .install(TestBundles.makeOf(directory, "test.stillborn", StillbornEngine.class))
                .start();

        assertThat(shell.run("platform"))
                .containsPattern("engine +bbolt +in use")
                .containsPattern("discovery +static +in use")
                .containsPattern("engine +memory +failed +test.stillborn.*this engine is never activated");
    }

    private void aBundleAddsAPageToTheConsoleInTheBrowser() throws Exception {
        var client = new JsonClient(framework.seat().clientUrl());
        assertThat(client.get("/console/data/session")).contains("\"pages\":[]");
        var bundle = framework.install(TestBundles.make(directory, "test.page", "page"));
        bundle.start();
        assertThat(client.get("/console/data/session"))
                .contains("\"pages\":[{\"title\":\"Hello\",\"path\":\"/console/more/hello\"}]");
        assertThat(client.get("/console/more/hello/page.js")).startsWith("export default class");
        bundle.stop();
        assertThat(client.get("/console/more/hello/page.js")).startsWith("no such page");
    }

    @Test
    void electionsAndSharedConfigurationsAreShownWithTheirErrors() throws Exception {
        for (var file : Map.of("leader-jobs", "", "leader-bad", "ttl=0", "sharedconfig-a", "prefix=c/\npids=app")
                .entrySet()) {
            var draft = Files.writeString(directory.resolve("draft"), file.getValue());
            Files.move(draft, framework.configurations().resolve("org.kvorum." + file.getKey() + ".cfg"));
        }
        shell.run("put c/app {\"port\":1}");

        shell.await("elections", shown -> shown.matches("(?s).*jobs +0 +0 +standby.*leader~bad +invalid.*"));
        shell.await("sharedconfig", shown -> shown.matches("(?s).*c/ +app +applied +port.*"));
        assertThat(shell.run("platform")).containsPattern("org.kvorum.leader~bad +failed .*at least 1 second");
        assertThat(shell.run("elections transfer jobs")).contains("no successor campaigns");
        assertThat(shell.run("elections transfer none")).contains("has no election none");

        shell.await("elections", shown -> shown.contains("No component requires"));
        var client = new JsonClient(framework.seat().clientUrl());
        assertThat(client.get("/metrics")).contains("kvorum_cluster_service_problems{name=\"election/jobs\"} 1");
        assertThat(client.get("/health")).contains("true");
    }

    private void theConsensusStateIsShown() throws Exception {
        shell.run("put a b");

        assertThat(shell.run("raft")).contains("role                   leader", "learners");
        assertThat(shell.run("raft progress")).contains("replicate");
        assertThat(shell.run("raft log --count 1")).contains("PutRequest").hasLineCount(2);
        assertThat(shell.run("raft log --count 1 --json"))
                .startsWith("[{\"index\":")
                .contains("\"type\":\"normal\"");
        assertThat(shell.run("raft nonsense")).startsWith("Error: wrong arguments for raft");
        assertThat(shell.run("top -n 1 -d 1")).contains("leader", "requests/s");
        assertThat(shell.run("discovery")).contains("static", "dns", "etcd");
    }

    private void theDataIsMovedToAnotherEngine() throws Exception {
        shell.run("put a b");
        assertThat(shell.run("storage")).contains("bbolt");

        assertThat(shell.run("storage switch memory")).contains("memory");

        assertThat(shell.run("get a")).isEqualTo("a\nb\n");
        assertThat(shell.run("storage list")).containsPattern("memory +true");
        assertThat(shell.run("storage switch nosuch")).contains("nosuch");
        assertThat(shell.run("put a c")).isEqualTo("OK\n");
    }

    @Test
    void aSettingChangesAtOnceAndIsGivenBack() throws Exception {
        assertThat(shell.run("config get quota-backend-bytes --json")).contains("\"value\":\"0\"");

        configure("m", "quota-backend-bytes=20000\n");

        await("config get quota-backend-bytes", "20000");
        var big = "x".repeat(10_000);
        shell.run("put a " + big);
        shell.run("put b " + big);
        assertThat(shell.run("put c " + big)).contains("etcdserver: mvcc: database space exceeded");
        assertThat(shell.run("config set quota-backend-bytes nonsense")).contains("invalid value");
        assertThat(shell.run("config set name other")).contains("cannot be changed at runtime");
        assertThat(shell.run("config set quota-backend-bytes 2000000000")).contains("2000000000");
        assertThat(shell.run("alarm disarm")).contains("alarm:NOSPACE");
        assertThat(shell.run("put c " + big)).isEqualTo("OK\n");
    }

    @Test
    void aWrongConfigurationIsRefusedAndTheOthersKeepRunning() throws Exception {
        configure("n", "data-dir=" + directory.resolve("n") + "\nheartbeat-interval=nonsense\n");
        configure("m", "log-level=debug\n");

        await("config get log-level", "debug");
        // File Install applies the two files in any order.
        await(
                "the rejection is logged",
                () -> framework.log().stream()
                        .anyMatch(line -> line.contains("settings rejected") && line.contains("heartbeat-interval")));
        assertThat(shell.run("config members")).doesNotContain("\nn ");
        assertThat(shell.run("put a b")).isEqualTo("OK\n");
    }

    @Test
    void severalMembersOfOneFrameworkFormACluster() throws Exception {
        var seats = Seat.cluster(directory, "a", "b", "c");
        for (var seat : seats) {
            configure(seat.name(), text(seat));
        }
        try (var first = new EtcdClient(seats.get(0).clientUrl());
                var last = new EtcdClient(seats.get(2).clientUrl())) {
            awaitMembers(4);
            first.put("k", "v");
            assertThat(last.value("k")).contains("v");
        }
        assertThat(shell.run("put k other --member m")).isEqualTo("OK\n");
        assertThat(shell.run("get k --member b")).isEqualTo("k\nv\n");
        assertThat(shell.run("get k")).contains("choose a member with --member NAME");
        assertThat(metrics(seats.get(1))).contains("etcd_server_id{server_id=").isNotEqualTo(metrics(framework.seat()));

        Files.delete(configuration("b"));

        awaitMembers(3);
        try (var first = new EtcdClient(seats.get(0).clientUrl())) {
            await("the others take a write", () -> isPut(first, "k", "w"));
            assertThat(first.value("k")).contains("w");
        }
    }

    /**
     * Returns whether the put succeeded. Requests to a leader that is handing over may be lost; then the client
     * receives an error.
     */
    private static boolean isPut(EtcdClient client, String key, String value) throws Exception {
        try {
            client.put(key, value);
            return true;
        } catch (ExecutionException e) {
            assertThat(e).hasMessageContaining("possibly due to previous leader failure");
            return false;
        }
    }

    private void theSettingsAreDescribedForTools() throws Exception {
        assertThat(framework.awaitService("org.osgi.service.metatype.MetaTypeProvider", KvorumFramework.TIMEOUT))
                .isTrue();
        assertThat(shell.run("config describe quota-backend --json"))
                .startsWith("[{\"flag\":\"quota-backend-bytes\",\"type\":\"number\",\"default\":\"0\",\"live\":true,");
    }

    @Test
    void updatingTheShellAndConfigurationsDoesNotAffectTheMember() throws Exception {
        configure("m", "snapshot-count=77\n");
        await("config get snapshot-count", "77");
        var term = shell.run("raft state")
                .lines()
                .filter(line -> line.startsWith("term"))
                .findFirst();

        for (var name : List.of("org.kvorum.shell", "org.kvorum.configadmin", "org.kvorum.cli")) {
            framework.bundle(name).stop();
        }
        for (var name : List.of("org.kvorum.cli", "org.kvorum.configadmin", "org.kvorum.shell")) {
            framework.bundle(name).start();
        }

        assertThat(new JsonClient(framework.seat().clientUrl()).put("k", "v")).contains("revision");
        shell.close();
        shell = connect();
        await("config get snapshot-count", "77");
        assertThat(shell.run("raft state")
                        .lines()
                        .filter(line -> line.startsWith("term"))
                        .findFirst())
                .isEqualTo(term);
        assertThat(framework.exit()).isNotDone();
    }

    private static String metrics(Seat seat) throws Exception {
        return new JsonClient(seat.clientUrl())
                .get("/metrics")
                .lines()
                .filter(line -> line.startsWith("etcd_server_id"))
                .collect(Collectors.joining());
    }

    private static String text(Seat seat) {
        return seat.properties().entrySet().stream()
                .map(entry -> entry.getKey().substring("kvorum.config.".length()) + "=" + entry.getValue())
                .collect(Collectors.joining("\n"));
    }

    private Path configuration(String member) {
        return framework.configurations().resolve("org.kvorum.member-" + member + ".cfg");
    }

    /** Creates a configuration file atomically. */
    private void configure(String member, String text) throws IOException {
        var draft = Files.writeString(directory.resolve(member + ".draft"), text);
        Files.move(draft, configuration(member));
    }

    private void await(String command, String wanted) throws Exception {
        await(command + " shows " + wanted, () -> shell.run(command).contains(wanted));
    }

    /** Waits until this number of members serves clients. */
    private void awaitMembers(int count) throws Exception {
        await(count + " members serve", () -> framework.ready() == count);
    }

    /** Repeats the check, because the framework has no events for most effects of a configuration. */
    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Await.every(PAUSE_MILLIS).atMost(KvorumFramework.TIMEOUT).until(what, condition);
    }
}
