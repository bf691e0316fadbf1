// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.openqa.selenium.Keys;

/** The pages of the console. The tests share a browser and a cluster of three with a backup, and use a follower. */
@Execution(ExecutionMode.SAME_THREAD)
@Needs(Program.CHROMIUM)
@Order(3) // it takes minutes on one thread
final class ConsoleTest {
    private static final int KEYS = 5_000;
    private static final int PUTS_PER_REQUEST = 100;
    private static final int SHA_256_BYTES = 32;

    private static KvorumCluster cluster;
    private static Browser browser;
    private static ConsolePages console;

    private ClusterMember leader;
    private ClusterMember member;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        browser = Browser.start();
        console = new ConsolePages(browser);
        var backup = Files.createDirectory(directory.resolve("backup"));
        cluster = KvorumCluster.start(
                directory,
                3,
                "--backup-to=file://" + backup,
                "--backup-verify-interval=1h",
                "--max-txn-ops=200",
                "--leader-placement=false",
                MemberProcess.failPointsFlag(directory));
    }

    @AfterAll
    static void stop() {
        // Without a browser, nothing has started.
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void chooseAFollower() {
        cluster.startAll();
        cluster.awaitHealthy();
        cluster.members().forEach(ConsolePages::awaitConsole);
        leader = cluster.awaitLeader();
        member = cluster.anyBut(leader);
    }

    @AfterEach
    void nothingWasLogged() {
        browser.open("about:blank");
        assertThat(browser.errors()).isEmpty();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private long put(String key, String value) throws Exception {
        return put(key, bytes(value));
    }

    private long put(String key, ByteSequence value) throws Exception {
        return get(member.client().getKVClient().put(bytes(key), value))
                .getHeader()
                .getRevision();
    }

    private List<String> value(String key) throws Exception {
        return get(member.client().getKVClient().get(bytes(key))).getKvs().stream()
                .map(pair -> pair.getValue().toString(UTF_8))
                .toList();
    }

    private static String part(ClusterMember one) {
        return "[data-member='" + one.name() + "']";
    }

    @Test
    void theOverviewSaysWhetherTheClusterIsWell() throws Exception {
        console.open(member, "");
        browser.find("#leader", leader.name());
        browser.find(part(leader), "Up to date");
        browser.find(part(leader), "of 2 GiB quota");
        browser.find("[data-tile='Failures tolerated'] .large", "1");
        browser.find("[data-tile='Last verified backup']", "Test restore succeeded");
        browser.find("[data-tile='Out of space']", "left on m");
        cluster.members().forEach(each -> browser.find(".legend li", each.name()));
        browser.find(".legend li", "failed");
        browser.find(".links", " ms");

        leader.kill();
        browser.find(part(leader), "Down");
        browser.find(".links .bad", "Down");
        browser.find(".hero.bad #verdict", leader.name() + " (the former leader) is down.");
        browser.find(".ring", "2/3");
        browser.find(".event-log", leader.name() + ", the leader, became unreachable");
        browser.find("[data-tile='Failures tolerated'] .large", "0");
        browser.find(".notice", leader.name());
        var next = cluster.awaitLeader();
        browser.find("#leader", next.name());
        browser.find(".event-log", next.name());
        console.check();

        cluster.anyBut(leader, member).kill();
        browser.find(".verdict", "Quorum lost");
        browser.find(".ring", "1/3");
        console.go("keys");
        browser.find("[role=alert]", "This member has no leader");
    }

    @Test
    void aFullDatabaseIsNotShownAsRoomOrTolerance() throws Exception {
        console.open(member, "");
        browser.find("[data-tile='Failures tolerated']", "without quorum loss");
        var client = new PageClient(HttpClient.newHttpClient(), member.clientUrl(), "");
        var alarm = "{alarm:NOSPACE,memberID:'" + Long.toUnsignedString(cluster.idOf(leader)) + "',action:";
        client.v3("maintenance/alarm", alarm + "ACTIVATE}");
        try {
            browser.find("[data-tile='Out of space']", leader.name() + " has raised the alarm NOSPACE");
            browser.find("[data-tile='Failures tolerated']", "Writes are unavailable");
            browser.find(part(leader), "No space");
        } finally {
            client.v3("maintenance/alarm", alarm + "DEACTIVATE}");
        }
        browser.find("[data-tile='Failures tolerated']", "without quorum loss");
    }

    @Test
    void aConsoleWhoseMemberIsGoneShowsNoOldVerdict() throws Exception {
        console.open(member, "");
        browser.find("[data-tile='Failures tolerated'] .large", "1");
        member.process().freeze();
        try {
            findNoVerdict();
        } finally {
            member.process().thaw();
        }
        browser.find("[data-tile='Failures tolerated'] .large", "1");
        member.kill();
        findNoVerdict();
        browser.open("about:blank");
        assertThat(browser.errors())
                .allMatch(error -> error.contains("net::ERR_") || error.contains("Failed to fetch"));
    }

    private static void findNoVerdict() {
        browser.find("#verdict", "unknown");
        browser.find(".verdict", "Unreachable");
        assertThat(browser.text("main")).doesNotContain("Healthy", "tolerated");
    }

    @Test
    void theConsoleOfAFollowerActsOnAllMembers() throws Exception {
        var third = cluster.anyBut(leader, member);
        console.open(member, "members?id=" + Long.toHexString(cluster.idOf(third)));
        browser.click("button", "Remove");
        browser.press(Keys.ESCAPE);
        browser.await("!document.querySelector('dialog')");
        browser.click("button", "Make leader");
        console.check();
        console.confirm();
        assertThat(cluster.awaitLeader()).isSameAs(third);
        browser.click("a", "All members");
        browser.click(part(leader) + " button", "Defragment");
        console.confirm();
        leader.process().awaitLine("finished defragmenting", KvorumCluster.TIMEOUT);

        browser.click(part(leader) + " a", "Platform");
        browser.find("tbody tr", "org.kvorum.raft");
        switchEngine("xodus");
        browser.click(".choices a", member.name());
        browser.find("#engine", "bbolt");

        console.go("settings?only=changed&member=" + Long.toHexString(cluster.idOf(third)));
        browser.find("[data-setting=name] dd", third.name());
        browser.find("[data-setting=max-txn-ops]", "Default: 128");
        assertThat(browser.text("[data-setting=max-txn-ops] dt")).contains("Changed", "transaction");
        assertThat(browser.text("main")).doesNotContain("--snapshot-count");
    }

    @Test
    void aSwitchOfTheEngineShowsItsProgress() throws Exception {
        console.open(member, "platform");
        var engine = browser.find("#engine", "").getText();
        browser.run("""
                new MutationObserver(() => window.seen ||= /To \\w+: \\d+ %/.test(document.body.textContent))
                    .observe(document.body, {subtree: true, childList: true, characterData: true});
                return window.seen = false
                """);
        // A switch waits for the running commit. The page asks once a second, and may miss it all the same.
        while (browser.run("return seen").equals(false)) {
            member.process().setFailPoint("beforeCommit", "1*sleep(3000)");
            put("/switch", "");
            switchEngine("memory");
            switchEngine(engine);
        }
    }

    @Test
    void aSwitchOfTheEngineIsShownOnItsMemberOnly() throws Exception {
        console.open(member, "platform");
        var engine = browser.find("#engine", "").getText();
        var other = cluster.anyBut(leader, member);
        browser.click(".choices a", other.name());
        browser.find(".choices [aria-current]", other.name());
        var before = browser.find("#engine", "").getText();
        other.process().setFailPoint("beforeCommit", "1*sleep(3000)");
        put("/switch", "");
        browser.click("button", "Switch engine");
        browser.select("dialog select", "memory");
        console.confirm();
        browser.run("""
                new MutationObserver(() => window.wrong ||= /Starting…|To memory/.test(document.body.textContent)
                    && document.querySelector('.choices [aria-current]').innerText === arguments[0])
                    .observe(document.body, {subtree: true, childList: true, characterData: true});
                return window.wrong = false
                """, member.name());
        browser.click(".choices a", member.name());
        browser.find(".toasts", "The engine of " + other.name() + " is now memory");

        assertThat(browser.run("return wrong")).isEqualTo(false);
        browser.find("#engine", engine);
        browser.click(".choices a", other.name());
        browser.find("#engine", "memory");
        switchEngine(before);
    }

    private static void switchEngine(String name) {
        browser.click("button", "Switch engine");
        browser.select("dialog select", name);
        console.confirm();
        browser.find("#engine", name);
    }

    @Test
    void keysAreFoundAndHaveAddresses() throws Exception {
        for (int from = 0; from < KEYS; from += PUTS_PER_REQUEST) {
            var puts = IntStream.range(from, from + PUTS_PER_REQUEST)
                    .mapToObj(i -> Op.put(bytes("/shop/order/" + i), bytes("{\"order\":" + i + "}"), PutOption.DEFAULT))
                    .toArray(Op[]::new);
            get(member.client().getKVClient().txn().Then(puts).commit());
        }
        put("/another", "key");
        long first = put("/shop/sign/a+b &c\u0001", "Corner");
        put("/shop/sign/a+b &c\u0001", "Cellar");
        console.open(member, "keys");
        browser.click("[role=treeitem]", "/shop/");
        browser.find("[role=treeitem]", "5,000 keys");
        browser.click("[role=treeitem]", "sign/");
        browser.click("[role=treeitem]", "a+b &c\\x01");
        console.findValue("Cellar");

        browser.click(".tabs button", "History");
        browser.find(".removed", "Corner");
        console.check();
        browser.click("a", "Show the previous value");
        console.findValue("Corner");
        browser.find(".notice", "at revision " + first);
        browser.back();
        console.findValue("Cellar");

        browser.type("[type=search]", "DER/4999");
        browser.find("[role=status]", "1 match in");
        browser.click("[role=treeitem]", "/shop/order/4999");
        console.findValue("\"order\": 4999");

        console.open(member, "keys?key=/shop/order/1500");
        console.findValue("\"order\": 1500");
        browser.find("[role=treeitem][aria-selected=true]", "1500");
        browser.run("document.querySelector('[role=tree]').focus(); return true");
        browser.press(Keys.ARROW_DOWN, Keys.ENTER);
        console.findValue("\"order\": 1501");
    }

    @Test
    void anEditOutlivesItsPageAndOverwritesNothingUnseen() throws Exception {
        put("/edit/name", "Corner");
        console.open(member, "keys?key=/edit/name");
        console.edit("New ");
        browser.click("nav a", "Locks");
        browser.find(".notice", "is not saved yet");
        put("/edit/name", "Cellar");
        browser.click("a", "Continue editing");
        console.findValue("New Corner");
        console.check();

        browser.click("#save", "");
        browser.find("[role=alert]", "Another client has changed this key");
        browser.find(".differences", "Cellar");
        assertThat(value("/edit/name")).containsExactly("Cellar");
        browser.click("button", "Overwrite");
        browser.find(".toasts", "Saved");
        assertThat(value("/edit/name")).containsExactly("New Corner");
    }

    @Test
    void onlyTheValueThatIsShownIsDeleted() throws Exception {
        put("/delete/first", "one");
        put("/delete/second", "two");
        console.open(member, "keys?key=/delete/first");
        console.findValue("one");
        console.go("keys?key=/delete/second");
        console.findValue("two");
        browser.click("button", "Delete");
        browser.find("dialog", "/delete/second");
        browser.back();
        browser.await("!document.querySelector('dialog')");
        console.findValue("one");

        browser.click("button", "Delete");
        put("/delete/first", "newer");
        browser.click("dialog button.main", "");
        browser.find("dialog [role=alert]", "was not deleted");
        assertThat(value("/delete/first")).containsExactly("newer");
        browser.click("dialog button", "Cancel");
        console.findValue("newer");
        browser.click("button", "Delete");
        console.confirm();
        assertThat(value("/delete/first")).isEmpty();
        assertThat(value("/delete/second")).containsExactly("two");
    }

    /** A browser has only six connections to a server, for all its tabs. */
    @Test
    void aHiddenTabEndsItsWatchAndMissesNoChange() throws Exception {
        console.open(member, "watch?prefix=/hidden/");
        browser.find(".empty", "Waiting for changes");
        awaitWatchers(1);
        browser.setHidden(true);
        awaitWatchers(0);
        put("/hidden/meanwhile", "");
        browser.setHidden(false);
        browser.find("tbody tr", "/hidden/meanwhile");
    }

    private void awaitWatchers(int count) {
        var line = "etcd_debugging_mvcc_watcher_total " + count;
        KvorumCluster.await(
                line,
                () -> ConsolePages.request(
                                member, "/metrics", member.clientUrl().toString())
                        .body()
                        .lines()
                        .filter(line::equals)
                        .findFirst());
    }

    @Test
    void objectsOfKubernetesAreReadableAndSecretsHidden() throws Exception {
        var password = Base64.getEncoder().encodeToString("hunter2".getBytes(UTF_8));
        console.open(member, "watch?prefix=/registry/");
        browser.find(".empty", "Waiting for changes");
        put(
                "/registry/secrets/shop/login",
                kubernetes("Secret", "login", field(2, field(1, "a") + field(2, "hunter2"))));
        long revision = put("/registry/pods/shop/web-0", kubernetes("Pod", "web-0", field(2, field(10, "node-7"))));
        assertThat(browser.find("tbody tr", "Pod web-0").getText()).containsPattern("\\d\\d:\\d\\d:\\d\\d");
        assertThat(browser.text("main")).contains("/registry/secrets/").doesNotContain("hunter2", password);
        console.check();

        browser.click("a", "/registry/pods/shop/web-0");
        console.findValue("nodeName: node-7");
        console.go("watch?revision=" + revision);
        browser.find("h2", "1 change");
        assertThat(browser.find("tbody tr", "Pod web-0").getText()).containsPattern("\\d\\d:\\d\\d:\\d\\d");

        console.go("keys?key=/registry/secrets/shop/login");
        browser.find(".empty", "This value is a secret");
        assertThat(browser.run("return !document.querySelector('kvorum-editor')"))
                .isEqualTo(true);
        browser.click("button", "Show the secret");
        console.findValue(password);

        put("/app/secrets/db", "hunter2");
        put("/app/secrets/db", "");
        console.go("keys?key=/app/secrets/db");
        browser.find("h2", "/app/secrets/db");
        browser.click(".tabs button", "History");
        browser.find(".secret", "contain a secret");
        assertThat(browser.text("main")).doesNotContain("hunter2");

        long lease = get(member.client().getLeaseClient().grant(900)).getID();
        try {
            get(member.client().getElectionClient().campaign(bytes("/jobs/secrets"), lease, bytes("hunter2")));
            console.go("locks");
            browser.find("tbody tr", "Secret (hidden)");
        } finally {
            get(member.client().getLeaseClient().revoke(lease));
        }
    }

    private static ByteSequence kubernetes(String kind, String name, String fields) {
        var type = field(1, "v1") + field(2, kind);
        return bytes("k8s\0" + field(1, type) + field(2, field(1, field(1, name)) + fields));
    }

    /** Returns a short field of protobuf. All its bytes are ASCII. */
    private static String field(int number, String content) {
        return "" + (char) (number << 3 | 2) + (char) content.length() + content;
    }

    @Test
    void aLockLeadsToItsLease() throws Exception {
        long lease = get(member.client().getLeaseClient().grant(900)).getID();
        get(member.client().getLockClient().lock(bytes("/jobs/nightly"), lease));
        console.open(member, "leases");
        browser.find("h2", "1 lease");
        assertThat(browser.find("tbody tr", Long.toHexString(lease)).getText()).contains("900 s", "/jobs/nightly/");
        console.check();
        console.go("locks");
        browser.find("tbody tr", "of 900 s");
        console.check();
        browser.click("tbody a", Long.toHexString(lease));
        browser.click("button", "Revoke");
        console.confirm();
        browser.find(".empty", "Lease not found");
        browser.back();
        browser.find(".empty", "No locks are held");
    }

    @Test
    void aPrefixIsUndoneAfterAPreview() throws Exception {
        put("/undo/lost", "1");
        put("/undo/raced", "1");
        long before = put("/undo/changed", "2");
        get(member.client().getKVClient().delete(bytes("/undo/lost")));
        put("/undo/changed", "3");
        put("/undo/raced", "2");
        console.open(member, "backups?prefix=/undo/&revision=" + before);
        browser.find("tbody tr", "Backup");
        browser.click("button", "Preview");
        browser.find("#plan", "1 to restore, 2 to revert, 0 to delete");
        assertThat(value("/undo/lost")).isEmpty();
        console.check();
        long last = put("/undo/raced", "3");
        browser.click("button", "Undo 3 keys");
        console.confirm();
        browser.find(".notice", "/undo/raced was skipped");
        browser.find(".notice", "To revert this, undo to revision " + last);
        assertThat(value("/undo/raced")).containsExactly("3");
        assertThat(value("/undo/lost")).containsExactly("1");
        assertThat(value("/undo/changed")).containsExactly("2");
    }

    @Test
    void aSnapshotIsDownloadedWithItsHash(@TempDir Path downloads) throws Exception {
        put("/snapshot/marker", "in the file");
        console.open(member, "backups");
        browser.downloadTo(downloads);
        browser.click("button", "Download a snapshot");
        var content = ConsolePages.downloaded(downloads, ".db");
        int end = content.length - SHA_256_BYTES;
        assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(content, end)))
                .isEqualTo(Arrays.copyOfRange(content, end, content.length));
        assertThat(new String(content, StandardCharsets.ISO_8859_1).contains("in the file"))
                .isTrue();
    }

    @Test
    void everyPageIsAccessibleInBothThemesAndOnAPhone() throws Exception {
        put("/look/config", "{\"replicas\": 3}");
        console.open(member, "");
        browser.find("nav a", "Settings");
        var pages = (List<?>) browser.run("return [...document.querySelectorAll('.side nav a')].map(a => a.innerText)");
        assertThat(pages).hasSize(11);
        checkAll(pages);

        browser.click("[aria-label^=Switch]", "");
        browser.resize(390, 800);
        try {
            checkAll(pages);
        } finally {
            browser.resize(1280, 900);
        }
    }

    private static void checkAll(List<?> titles) throws IOException {
        for (var title : titles) {
            browser.run("document.querySelector('.menu').click(); return true");
            browser.click(".side nav a", title.toString());
            browser.await("document.title.startsWith(arguments[0])", title);
            console.check();
        }
        console.go("keys?key=/look/config");
        console.findValue("replicas");
        console.check();
    }

    @Test
    void otherSitesAndFramesAreKeptOut() throws Exception {
        console.open(member, "");
        var page = ConsolePages.request(member, "/console/data/cluster");
        assertThat(page.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("frame-ancestors 'none'")
                .contains("default-src 'none'");
        for (var malformed : List.of("history?after=x", "keys?prefix=%25")) {
            assertThat(ConsolePages.request(member, "/console/data/" + malformed)
                            .statusCode())
                    .as(malformed)
                    .isEqualTo(400);
        }
    }

    /** The functions that need no page. */
    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            count(1, 'key') + ', ' + count(1200, 'key') => 1 key, 1,200 keys
            [0, 1023, 1536, 5 * 2 ** 30].map(size).join(' ') => 0 B 1,023 B 1.5 KiB 5 GiB
            [1, 119, 120, 7300, 3e5].map(duration).join() => 1 second,119 seconds,2 minutes,2 hours,3 days
            ticks(730).join() + ' ' + ticks(0).join() => 0,200,400,600,800 0,0.5,1
            ticks(2.9 * 2 ** 30, 1024).map(size).join() => 0 B,1 GiB,2 GiB,3 GiB
            read(show(Uint8Array.of(97, 0, 255))) + ' ' + read(show(Uint8Array.of(92, 120, 52, 49))) => 97,0,255 92,120,52,49
            parse(address('keys', {key: '/a b+&=%#?'})).query.key => /a b+&=%#?
            sentence('rpc error: code = Unknown desc = etcdserver: role name is empty') => Role name is empty.
            """)
    void textsAreRight(String expression, String expected) {
        console.open(member, "locks");
        assertThat(browser.runAsync("""
                Promise.all(['format', 'api', 'address'].map(name => import(`/console/${name}.js`))).then(modules => {
                    with (Object.assign({}, ...modules)) {
                        arguments[0](""" + expression + ")}})")).isEqualTo(expected);
    }
}
