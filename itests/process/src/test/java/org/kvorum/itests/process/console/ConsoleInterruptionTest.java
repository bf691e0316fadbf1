// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.console.OtherClient.base64;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.backup.S3Server;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Pages and logins through interruptions. The tests share a browser, and a member with users and a backup in S3. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Program.CHROMIUM)
@Order(3) // it takes a minute on one thread
@SuppressWarnings("NullAway.Init")
@Tag("gate")
final class ConsoleInterruptionTest {
    private final int port = FreePorts.of(1)[0];
    private final List<AutoCloseable> started = new ArrayList<>();

    private MemberProcess member;
    private Browser browser;
    private ConsolePages console;
    private OtherClient root;

    // what the pages must show
    private int round;
    private long revision;
    private long lease;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        var s3 = new S3Server(directory);
        started.add(s3);
        var url = "http://127.0.0.1:" + port;
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        flags.addAll(List.of(
                "--bcrypt-cost=4",
                "--auth-token-ttl=3000",
                "--warning-unary-request-duration=1ns",
                "--backup-to=" + s3.url("console")));
        member = new MemberProcess(Files.createDirectory(directory.resolve("member")), flags);
        started.add(member);
        member.setVariables(S3Server.CREDENTIALS);
        member.spawn();
        browser = Browser.start();
        started.add(browser);
        console = new ConsolePages(browser);
        member.awaitReady();
        root = OtherClient.of(url);
        List.of("root", "ops").forEach(name -> root.addUser(name, "root"));
        root.call("auth/enable", "{}");
    }

    @AfterAll
    void stop() throws Exception {
        for (var one : started.reversed()) {
            one.close();
        }
    }

    @BeforeEach
    void awaitConsole() {
        root = root.as("root");
        await("the console", () -> Optional.of(root.http().read("session")).filter(got -> got.statusCode() == 200));
        browser.open("about:blank");
        browser.errors();
    }

    private void open(String page, String user) {
        browser.open(root.http().url() + "/console/icon.svg");
        browser.run("sessionStorage.clear(); return true");
        browser.open(root.http().url() + "/console/#/" + page);
        console.logIn(user, user);
        browser.find(".account", user);
    }

    /**
     * Shows all other pages below the overview, and replaces them whenever the console replaces that. A window for each
     * would take minutes.
     */
    private void openAllPages() {
        open("", "ops");
        assertThat(browser.runAsync("""
                const [done] = arguments;
                const app = document.querySelector('kvorum-console');
                const queries = {keys: {prefix: '/live/', key: '/live/value'}, watch: {prefix: '/live/'}};
                const page = ({name}) =>
                    Object.assign(document.createElement(`kvorum-${name}`), {query: queries[name] ?? {}});
                Promise.all([import('/console/state.js'), ...app.pages.map(one => app.load(one))]).then(([{may}]) => {
                    const content = app.content.bind(app);
                    let all = [];
                    app.content = () => {
                        const overview = content();
                        if (overview !== all[0]) {
                            const others = app.pages.slice(1).filter(one => !one.root || may.administer);
                            all = [overview, ...others.map(page)];
                        }
                        return all;
                    };
                    app.requestUpdate();
                    done(app.pages.length);
                });
                """)).isEqualTo(11L);
        awaitText("kvorum-watch .badge", "Live");
    }

    private void awaitText(String selector, Object text) {
        browser.await(
                "[...document.querySelectorAll(arguments[0])].some(one => one.textContent.includes(arguments[1]))",
                selector,
                text.toString());
    }

    @Test
    void everyPageFollowsTheClusterThroughEveryInterruption() throws Exception {
        openAllPages();

        anotherWriter();
        aRestart();
        aHungMember();
        anInvalidatedToken();
        aRevokedPermission();
        aCompaction();

        assertThat(browser.errors()).noneMatch(error -> error.contains("Uncaught"));
    }

    private void anotherWriter() {
        change();
        awaitCurrent();
    }

    private void aRestart() throws Exception {
        // A quiet watch moves on with the store, so this compaction is no gap for it.
        root.put("/elsewhere", "");
        long quiet = root.put("/elsewhere", "");
        browser.runAsync("""
                const [quiet, done] = arguments;
                import('/console/state.js').then(({state}) =>
                    setInterval(() => !(state.feed?.feed.cursor.next <= quiet) && done(true), 100));
                """, quiet);
        root.compact(quiet);

        member.terminate();
        awaitBehind();
        member.start();
        root = root.as("root");
        change();
        awaitCurrent();

        assertThat(browser.text("kvorum-watch")).doesNotContain("compacted");
        var term = root.call("maintenance/status", "{}").get("raftTerm").getAsString();
        awaitText(".event-log", "was elected leader in term " + term);
    }

    private void aHungMember() {
        member.freeze();
        try {
            awaitBehind();
        } finally {
            member.thaw();
        }
        change();
        awaitCurrent();
    }

    private void anInvalidatedToken() {
        browser.click("button", "Add member");
        root.call("auth/user/changepw", "{name:ops,password:ops}");
        change();
        browser.await("document.querySelector('.login') && !document.querySelector('dialog')");
        awaitCurrent();
    }

    private void aRevokedPermission() {
        root.call("auth/user/revoke", "{name:ops,role:root}");
        change();
        awaitText("kvorum-watch", "No permission");
        awaitText("kvorum-pair", "No permission");
        awaitText("kvorum-tree", "No keys that you can read");
        awaitText("kvorum-leases", "No leases that you can read");
        awaitText("kvorum-locks", "No locks that you can read");
        assertThat(browser.text("body")).doesNotContain("Live", "Add member", "Add user", "Settings");
        root.call("auth/user/grant", "{user:ops,role:root}");
        awaitCurrent();
    }

    /** A hidden tab has no connection, so it cannot know what the compaction has removed. */
    private void aCompaction() {
        browser.setHidden(true);
        root.put("/elsewhere", "");
        root.put("/elsewhere", "");
        root.compact(root.put("/elsewhere", ""));
        change();
        browser.setHidden(false);
        awaitCurrent();
        awaitText("kvorum-watch .notice", "are compacted");
    }

    /** Changes something on each page that shows data. */
    private void change() {
        round++;
        lease = root.grant();
        root.call("auth/role/add", "{name:round%d}", round);
        root.enqueue("/lock/" + round, lease, "");
        root.put("/live/key" + round, "");
        revision = root.put("/live/value", "round " + round);
    }

    private void awaitBehind() {
        awaitText("main > [role=alert]", "out of date");
        browser.await("!/Live|Healthy/.test(document.body.textContent)");
    }

    /** Logs in if the console asks for that. */
    private void awaitCurrent() {
        browser.await("""
                (form => form
                    ? (form[0].value = form[1].value = 'ops') && form.querySelector('.main').click()
                    : document.querySelector('kvorum-watch h2')?.textContent === arguments[0]
                )(document.querySelector('.login form'))
                """, 2 * round + " changes");
        awaitText("kvorum-watch tbody tr", "round " + round);
        awaitText("kvorum-watch .badge", "Live");
        awaitText("kvorum-overview [data-tile=Leader]", "revision " + revision);
        awaitText("kvorum-members .facts a[href*=revision]", revision);
        awaitText("kvorum-backups tbody tr", " to " + revision);
        console.findValue("round " + round);
        awaitText("kvorum-tree", "key" + round);
        awaitText("kvorum-leases", Long.toHexString(lease));
        awaitText("kvorum-locks", "/lock/" + round);
        awaitText("kvorum-users", "round" + round);
        awaitText("kvorum-platform #engine", "bbolt");
        awaitText("kvorum-settings [data-setting=bcrypt-cost]", "4");
        await("a slow request of the gateway", () -> {
            root.value("/slow/" + round);
            MemberProcess.pause(Duration.ofMillis(300));
            return Optional.of(browser.run("return document.querySelector('kvorum-performance').textContent"))
                    .filter(text -> text.toString().contains("/slow/" + round));
        });
        browser.await("!/may be out of date|Failed to load/.test(document.body.textContent)");
    }

    @Test
    void aWatchContinuesInAClusterThatBeginsAgainAndAfterATokenExpires(@TempDir Path directory) throws Exception {
        var url = "http://127.0.0.1:" + FreePorts.of(1)[0];
        var secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        flags.addAll(List.of("--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,ttl=15s,priv-key=" + secret));
        var other = OtherClient.of(url);
        try (var own = new MemberProcess(Files.createDirectory(directory.resolve("own")), flags)) {
            own.start();
            await(
                    "the console",
                    () -> Optional.of(other.http().read("session")).filter(got -> got.statusCode() == 200));
            browser.open(url + "/console/#/watch?prefix=/again/");
            awaitText("kvorum-watch .badge", "Live");
            List.of("a", "b", "c", "last").forEach(value -> other.put("/again/key", value));
            awaitText("kvorum-watch tbody tr", "last");

            own.terminate();
            flags.add("--data-dir=" + directory.resolve("empty"));
            own.setFlags(flags);
            own.start();
            awaitText("kvorum-watch .notice", "restored or replaced");
            awaitText("kvorum-watch .badge", "Live");
            other.put("/again/key", "anew");
            awaitText("kvorum-watch tbody tr", "anew");

            other.addUser("root", "root");
            other.call("auth/enable", "{}");
            console.logIn("root", "root");
            awaitText("kvorum-watch .badge", "Live");
            browser.await("document.querySelector('.login')");
            other.as("root").put("/again/key", "meanwhile");
            console.logIn("root", "root");
            awaitText("kvorum-watch tbody tr", "meanwhile");
        }
    }

    @Test
    void aPrefixIsUndoneFromS3() {
        open("backups", "root");
        browser.find("[data-tile='Continuous backup']", "s3://backups/console");
        browser.await("!document.querySelector(`[data-tile='Last snapshot']`).innerText.includes('Never')");
        long before = root.put("/saved/key", "old");
        long last = root.put("/saved/key", "new");
        root.compact(last);
        browser.await("""
                [...document.querySelectorAll('tbody tr')].some(({cells}) =>
                    cells[0].innerText === 'Backup' && Number(cells[3].innerText.split(' ').at(-1)) >= arguments[0])
                """, last);

        console.go("backups?prefix=/saved/&revision=" + before);
        browser.click("button", "Preview");
        browser.find("#plan", "from the backup");
        browser.click("button", "Undo 1 key");
        console.confirm();

        assertThat(root.value("/saved/key")).containsExactly("old");
        assertThat(browser.text("main")).doesNotContain("not-a-real-secret");
    }

    @Test
    void aLogoutEndsTheTokenAndLeavesNothing() {
        root.put("/draft/logout", "value");
        open("keys?key=/draft/logout", "ops");
        console.edit("private ");
        var token = browser.run("return sessionStorage.getItem('kvorum-token')").toString();
        var thief = new PageClient(root.http().http(), root.http().url(), token);
        assertThat(thief.read("keys").statusCode()).isEqualTo(200);

        browser.click("[aria-label='Log out']", "");
        browser.find("dialog", "/draft/logout");
        console.confirm();

        await("the end of the token", () -> Optional.of(thief.read("keys")).filter(got -> got.statusCode() == 401));
        console.logIn("ops", "ops");
        console.findValue("value");
        assertThat(browser.text("body")).doesNotContain("Save\n", "not saved", "may stay valid");
        browser.find("button", "Edit");
    }

    @Test
    void aLogoutEndsTheWaitForALock() {
        root.enqueue("/logout", root.grant(), "");
        long waiting = root.grant();
        var waiter = "/logout/" + Long.toHexString(waiting);
        var ops = root.as("ops").http();
        try (var client = Client.builder()
                .endpoints(ops.url())
                .header("token", ops.token())
                .build()) {
            var lock = client.getLockClient().lock(ByteSequence.from("/logout", UTF_8), waiting);
            await("the waiter", () -> root.value(waiter).stream().findAny());

            assertThat(ops.post("/console/action/logout", "", "Kvorum-Console", "1")
                            .statusCode())
                    .isEqualTo(200);

            assertThatThrownBy(lock::join).hasMessageContaining("the login has ended");
            assertThat(root.value(waiter)).isEmpty();
        }
    }

    @Test
    void aDraftOutlastsALoginButNoOtherUserGetsIt() {
        root.put("/draft/expiry", "value");
        open("keys?key=/draft/expiry", "ops");
        console.edit("private ");
        root.call("auth/user/changepw", "{name:ops,password:ops}");
        console.logIn("ops", "ops");
        console.findValue("private value");

        root.call("auth/user/changepw", "{name:ops,password:ops}");
        console.logIn("root", "root");
        browser.find(".account", "root");
        console.findValue("value");

        assertThat(browser.run("return document.querySelector('kvorum-editor').value"))
                .isEqualTo("value");
    }

    @Test
    void anEditStaysWithinReachWithoutItsPermission() {
        root.put("/team/key", "value");
        root.call("auth/role/add", "{name:team}");
        var keys = "key:" + base64("/team/") + ",range_end:" + base64("/team0");
        root.call("auth/role/grant", "{name:team,perm:{permType:READWRITE,%s}}", keys);
        root.addUser("dev", "team");
        open("keys?key=/team/key", "dev");
        console.edit("mine ");

        root.call("auth/role/revoke", "{role:team,%s}", keys);
        browser.find("[role=alert]", "no longer have the permission");
        console.findValue("mine value");
        browser.click("button", "Discard");
        browser.find(".empty", "No permission to read this key");
    }

    @Test
    @Needs(Program.FIREFOX)
    void theMainPathsWorkInFirefox(@TempDir Path downloads) throws IOException {
        root.put("/firefox/config", "{\"replicas\": 3}");
        var lock = root.enqueue("/firefox-lock", root.grant(), "");
        try (var firefox = Browser.firefox(downloads)) {
            var pages = new ConsolePages(firefox);
            firefox.open(root.http().url() + "/console/");
            pages.logIn("ops", "ops");
            firefox.find(".ring", "1/1");

            pages.go("watch?prefix=/firefox/");
            firefox.find(".badge", "Live");
            root.put("/firefox/config", "{\"replicas\": 4}");
            firefox.find("tbody tr", "replicas");

            pages.go("keys?prefix=/firefox/");
            firefox.click("[role=treeitem]", "config");
            pages.edit(" ");
            firefox.click("#save", "");
            firefox.find(".toasts", "Saved");
            assertThat(root.value("/firefox/config")).containsExactly(" {\"replicas\": 4}");
            firefox.click(".tabs button", "History");
            firefox.find(".differences .added", "replicas");
            firefox.click("button", "Export");
            pages.confirm();
            assertThat(new String(ConsolePages.downloaded(downloads, ".jsonl"), UTF_8))
                    .hasLineCount(1);

            pages.go("locks");
            firefox.click("tr:has([href*=firefox]) button", "Release");
            pages.confirm();
            assertThat(root.value(lock)).isEmpty();

            for (var page : List.of("members", "performance", "backups", "leases", "users", "platform", "settings")) {
                pages.go(page);
                firefox.find("kvorum-" + page + " .panel", "");
                assertThat(firefox.run("return document.querySelectorAll('[role=alert]').length"))
                        .as(page)
                        .isEqualTo(0L);
            }
            firefox.click("[aria-label='Log out']", "");
            firefox.find(".login", "Log in");
        }
    }
}
