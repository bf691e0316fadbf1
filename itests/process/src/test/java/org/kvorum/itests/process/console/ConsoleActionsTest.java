// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.console.OtherClient.base64;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShortLived;
import org.openqa.selenium.Keys;

/**
 * Actions do what their dialogs have said, and can be finished, whatever other clients do meanwhile. The tests share a
 * member, and a browser whose connections pass a proxy.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Needs(Program.CHROMIUM)
@Order(3) // it takes a minute on one thread
@SuppressWarnings("NullAway.Init")
final class ConsoleActionsTest {
    private static final FaultProxy.Filter PASS = (_, _) -> {};

    private final List<AutoCloseable> started = new ArrayList<>();
    private volatile FaultProxy.Filter filter = PASS;
    private Path downloads;
    private KvorumCluster cluster;
    private FaultProxy proxy;
    private Browser browser;
    private ConsolePages console;
    private OtherClient other;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        downloads = Files.createDirectory(directory.resolve("downloads"));
        var secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        cluster = KvorumCluster.start(
                directory, 1, "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + secret);
        started.add(cluster);
        var url = URI.create(cluster.member(0).clientUrl());
        proxy = new FaultProxy(FaultProxy.loopback(0), 1 << 20, connection -> {
            connection.connect(new InetSocketAddress(url.getHost(), url.getPort()));
            connection.forward((piece, length) -> filter.pass(piece, length));
        });
        started.add(proxy);
        browser = Browser.start();
        started.add(browser);
        console = new ConsolePages(browser);
        other = OtherClient.of(url.toString());
        ConsolePages.awaitConsole(cluster.member(0));
    }

    @AfterAll
    void stop() throws Exception {
        for (var one : started.reversed()) {
            one.close();
        }
    }

    @AfterEach
    void noScriptHasFailed() {
        filter = PASS;
        assertThat(browser.errors()).noneMatch(error -> error.contains("Uncaught"));
    }

    private void open(String page) {
        browser.open("about:blank");
        browser.open(proxy.url() + "/console/#/" + page);
        browser.downloadTo(downloads);
    }

    /** Delays the requests or responses with a text, until the result is counted down. */
    private CountDownLatch hold(String text) {
        var latch = new CountDownLatch(1);
        filter = (piece, length) -> {
            if (new String(piece, 0, length, ISO_8859_1).contains(text)) {
                latch.await();
            }
        };
        return latch;
    }

    /** Closes the connection instead of passing the first piece with a text. Runs an action before that. */
    private void lose(String text, Runnable before) {
        var lost = new AtomicBoolean();
        filter = (piece, length) -> {
            if (new String(piece, 0, length, ISO_8859_1).contains(text) && !lost.getAndSet(true)) {
                before.run();
                throw new IOException("lost");
            }
        };
    }

    // ------------------------------------------------------------ locks and leases

    @Test
    void aLockIsReleasedOnlyFromTheHolderThatWasShown() throws IOException {
        long first = other.grant();
        long second = other.grant();
        var held = other.enqueue("/handed", first, "");
        var next = other.enqueue("/handed", second, "");
        other.put("/service/first", "up", first);
        open("locks");
        browser.click("tr:has([href*=handed]) button", "Release");
        browser.find("dialog", "/service/first");
        console.check();

        // The former holder even waits again, with the same key.
        other.delete(held);
        other.enqueue("/handed", first, "");
        console.confirmInVain("no longer holds the lock");
        assertThat(other.value("/service/first")).containsExactly("up");
        console.cancel();

        browser.find("tr:has([href*=handed]) td:nth-child(2)", Long.toHexString(second));
        browser.click("tr:has([href*=handed]) button", "Release");
        browser.find("dialog", next);
        other.put("/service/second", "up", second);
        console.confirmInVain("Something has changed");
        browser.find("dialog", "/service/second");
        console.confirm();
        browser.find(".toasts", "deleted 1 other key");
        assertThat(other.value("/service/second")).isEmpty();
        assertThat(other.value("/service/first")).containsExactly("up");
    }

    @Test
    void aClientThatWaitsIsNoHolder() {
        var nightly = other.enqueue("/jobs/nightly", other.grant(), "x".repeat(250));
        other.enqueue("/jobs", other.grant(), "");
        var reader = other.enqueue("/shared/read", other.grant(), "read-write lock");
        long second = other.grant();
        other.enqueue("/shared/read", second, "read-write lock");
        other.enqueue("/shared/write", other.grant(), "read-write lock");
        List.of("/plain/read", "/plain/read", "/plain/write").forEach(name -> other.enqueue(name, other.grant(), ""));
        open("locks");

        assertThat(browser.find("tr:has([href$='=/jobs/'])", "Waits for " + nightly)
                        .getText())
                .contains("1 waiting")
                .doesNotContain("Release");
        browser.find("tr:has([href$='=/shared/write/'])", "Waits for " + reader);
        browser.find("tr:has([href$='=/shared/read/']) td:nth-child(2)", Long.toHexString(second));
        browser.find("tr:has([href$='=/plain/read/'])", "1 waiting");
        browser.find("tr:has([href$='=/plain/write/'])", "Release");
        assertThat(browser.run("return (one => one.scrollWidth <= one.clientWidth)(document.querySelector('.scroll'))"))
                .as("a long value fits")
                .isEqualTo(true);
    }

    // ------------------------------------------------------------ undo

    @Test
    void anUndoShowsAllItsKeysAndKeepsItsForm() {
        long before = other.putAll(IntStream.range(100, 350).mapToObj(i -> "/undo/a" + i), "");
        other.putAll(IntStream.range(100, 350).mapToObj(i -> "/undo/a" + i), "changed");
        other.put("/undo/z", "new");
        open("backups");
        browser.type("[name=prefix]", "/udno/");
        browser.type("[name=target]", Long.toString(before));
        browser.click("button", "Preview");
        browser.find(".empty", "No such keys");

        browser.type("[name=prefix]", "/undo/");
        browser.click("button", "Preview");
        assertThat(browser.find("[aria-label=Preview] tbody tr", "").getText()).contains("deleted", "/undo/z");
        browser.click("button", "Show more (51 left)");
        browser.find("[aria-label=Preview] tbody tr:last-child", "/undo/a349");
        browser.click("button", "Undo 251 keys");
        browser.find("dialog", "250 to revert, 1 to delete");
        console.cancel();

        browser.click("a", "Old value");
        browser.find(".notice", "at revision " + before);
        browser.back();
        browser.await("document.querySelector('[name=prefix]')?.value === '/undo/'");
        assertThat(browser.run("return document.querySelector('[name=target]').value"))
                .isEqualTo(Long.toString(before));
    }

    @Test
    void aSlowPreviewDoesNotReplaceANewerOne() {
        long before = other.put("/slow/a", "");
        other.put("/slow/a", "changed");
        other.put("/fast/a", "new");
        open("backups?prefix=/slow/&revision=" + before);
        var slow = hold("undo?prefix=" + ConsoleUser.encoded("/slow/"));
        try {
            browser.click("button", "Preview");
            browser.type("[name=prefix]", "/fast/");
            browser.click("button", "Preview");
            browser.find("#plan", "1 to delete");
        } finally {
            slow.countDown();
        }
        browser.click("button", "Undo 1 key");
        console.confirm();
        assertThat(other.value("/fast/a")).isEmpty();
        assertThat(other.value("/slow/a")).containsExactly("changed");
    }

    // ------------------------------------------------------------ keys

    private List<String> export() throws IOException {
        console.confirm();
        return new String(ConsolePages.downloaded(downloads, ".jsonl"), UTF_8)
                .lines()
                .toList();
    }

    private static String line(String key, String value) {
        return ("{'key':" + base64(key) + ",'value':" + base64(value) + "}").replace('\'', '"');
    }

    @Test
    void anExportHasWhatIsSelected() throws IOException {
        other.put("/export/a", "1");
        other.put("/export/Ärger", "2");
        other.put("/private/secrets/db", "hunter2");
        open("keys");
        browser.click("[role=treeitem]", "/export/");
        browser.click("button", "Export");
        browser.find("dialog label:has(:checked)", "2 keys under /export/");
        browser.find("dialog label", "The whole store");
        console.check();
        assertThat(export()).containsExactly(line("/export/a", "1"), line("/export/Ärger", "2"));

        browser.type("[type=search]", "äRG");
        browser.find("[role=treeitem] mark", "Ärg");
        browser.click("button", "Export");
        assertThat(export()).containsExactly(line("/export/Ärger", "2"));
    }

    @Test
    void anImportWritesWhatItHasShown(@TempDir Path directory) throws IOException {
        other.put("/import/old", "before");
        open("keys?key=/import/old");
        console.findValue("before");
        var file = directory.resolve("keys.jsonl");
        browser.upload("[type=file]", Files.writeString(file, "{\"key\":\"name\",\"value\":\"true\"}"));
        browser.find("dialog", "Some keys are not text");
        console.cancel();

        browser.upload(
                "[type=file]", Files.write(file, List.of(line("/import/new", "one"), line("/import/old", "after"))));
        browser.find("dialog", "1 to create, 1 to overwrite");
        console.check();
        other.put("/import/new", "unseen");
        console.confirmInVain("Something has changed");
        assertThat(other.value("/import/new")).containsExactly("unseen");
        browser.find("dialog", "0 to create, 2 to overwrite");
        console.confirm();
        console.findValue("after");

        browser.upload(
                "[type=file]",
                Files.write(file, List.of(line("/import/a", ""), line("/import/large", "x".repeat(2 << 20)))));
        browser.find("[role=alert]", "/import/large exceeds --max-request-bytes. Nothing was written.");

        browser.upload("[type=file]", Files.write(file, List.of(line("/import/lost", "once"))));
        browser.find("dialog", "1 to create");
        lose("response_put", () -> {});
        browser.click("dialog button.main", "");
        // The browser sends a request again only if its connection was used before.
        browser.await("/response was lost|is unreachable/.test(document.querySelector('dialog').textContent)");
        assertThat(other.value("/import/lost")).containsExactly("once");
    }

    @Test
    void aSaveWithoutAResponseFindsOutWhatHappened() {
        other.put("/lost/key", "value");
        open("keys?key=/lost/key");
        console.edit("1 ");
        lose("response_put", () -> {});
        browser.click("#save", "");
        browser.find(".toasts", "Saved");

        console.edit("2 ");
        lose("response_put", () -> other.put("/lost/key", "theirs"));
        browser.click("#save", "");
        browser.find(".toasts", "Saved, but another client has changed the key since");
        console.findValue("theirs");

        console.edit("3 ");
        proxy.refuse();
        try {
            browser.click("#save", "");
            browser.find(".notice", "Finding out whether the value was saved");
        } finally {
            proxy.heal();
        }
        browser.find("button", "Edit");
        assertThat(other.value("/lost/key")).containsExactly("3 theirs");
    }

    @Test
    void aKeyThatKeepsChangingIsDeletedAndKeepsItsHistory() throws IOException {
        long first = other.put("/hot/key", "one");
        other.put("/hot/key", "two");
        open("keys?key=/hot/key");
        browser.click("button", "Delete");
        long third = other.put("/hot/key", "three");
        console.confirmInVain("was not deleted");
        other.put("/hot/key", "four");
        browser.click("dialog button", "Delete whatever it holds now");
        browser.find(".empty", "This key does not exist");

        browser.click("button", "History");
        browser.find(".removed", "four");
        browser.select("kvorum-versions label:first-child select", Long.toString(first));
        browser.select("kvorum-versions label:last-child select", Long.toString(third));
        browser.find(".removed", "one");
        browser.find(".added", "three");
        console.check();

        other.put("/hot/key", "again");
        browser.find(".tabs button", "History");
        browser.click("button", "Look for earlier deletions");
        browser.find(".added", "again");
        other.delete("/hot/key");
        browser.find(".empty", "This key does not exist");
    }

    @Test
    void aConflictIsShownToItsEnd() {
        other.put("/long/key", "mine");
        open("keys?key=/long/key");
        console.edit("all ");
        other.put(
                "/long/key", IntStream.range(0, 2100).mapToObj(i -> "line " + i).collect(Collectors.joining("\n")));
        browser.click("#save", "");
        browser.click("button", "Show more (100 rows left)");
        browser.await("document.querySelector('.differences').textContent.includes('line 2099')");
        browser.click("button", "Discard my edit");
    }

    @Test
    void aLargeLevelIsBrowsedInBothDirections() {
        other.putAll(IntStream.range(10_000, 60_000).mapToObj(i -> "/wide/" + i + (i % 7 == 0 ? "/below" : "")), "");
        open("keys?key=/wide/54321");
        browser.find("[role=treeitem][aria-selected=true]", "54321");

        browser.click("[role=treeitem]", "Previous…");
        awaitLevel("54221", "54320/");
        browser.click("[role=treeitem]", "Next…");
        awaitLevel("54321", "54420");
        browser.click("[role=treeitem]", "Go to…");
        browser.await("document.activeElement.name === 'key'");
        browser.press("5995", Keys.ENTER);
        awaitLevel("59950", "59999");
    }

    private void awaitLevel(String first, String last) {
        browser.await("""
                (names => names[0] === arguments[0] && names.at(-1) === arguments[1])(
                    [...document.querySelectorAll('.tree .name')].map(one => one.innerText)
                        .filter(name => /^\\d{5}/.test(name)))
                """, first, last);
    }

    @Test
    void aNewKeyHasTheFocusAndItsJsonIsChecked() {
        open("keys?prefix=/fresh/");
        browser.click("button", "New key");
        browser.await("document.activeElement.name === 'key'");
        browser.press("config", Keys.ENTER);
        browser.await("document.activeElement.label === 'New value'");
        browser.press("{\"a\": 1");
        browser.find(".notice", "The JSON is malformed");
        browser.press("}");
        browser.await("!document.querySelector('.notice')");
        browser.click("#save", "");
        browser.find("[role=treeitem][aria-selected=true]", "config");
        assertThat(other.value("/fresh/config")).containsExactly("{\"a\": 1}");
    }

    /** Each character comes as soon as the one before is in the address, which is the worst moment. */
    @Test
    void aSearchFieldKeepsEveryCharacter() {
        for (var page : List.of("keys", "settings", "platform")) {
            open(page);
            browser.find("[type=search]", "");
            assertThat(browser.runAsync("""
                    const [done] = arguments;
                    const field = document.querySelector('[type=search]');
                    const rest = [...'abcde'];
                    const channel = new MessageChannel();
                    let typed = '';
                    channel.port1.onmessage = () => {
                        if (!typed || location.hash.endsWith(`search=${typed}`)) {
                            if (!rest.length) {
                                return done(field.value);
                            }
                            field.value += rest.shift();
                            typed = field.value;
                            field.dispatchEvent(new Event('input', {bubbles: true}));
                        }
                        typed === field.value ? channel.port2.postMessage('') : done(field.value);
                    };
                    channel.port2.postMessage('');
                    """)).as(page).isEqualTo("abcde");
        }
    }

    // ------------------------------------------------------------ watches and downloads

    @Test
    void aWatchKeepsItsOlderChangesThroughAPauseAndAFailedRequest() {
        long first = other.put("/many/first", "");
        other.putAll(IntStream.range(0, 10_200).mapToObj(i -> "/many/" + i), "");
        lose("data/times", proxy::cut);
        open("watch?prefix=/many/&from=" + first);
        browser.find("h2", "10,201 changes");
        browser.find("tbody tr:first-child td", ":");
        browser.click("button", "Older");
        browser.find("tbody tr:first-child", "/many/9999");

        other.put("/many/paused", "");
        browser.find("h2", "10,202 changes");
        browser.click("button", "Resume");
        browser.find("tbody tr:first-child", "/many/paused");
        browser.click(".foot a", "Revisions");
        browser.find("tbody tr:last-child", "/many/first");
    }

    @Test
    void aDownloadContinuesOnOtherPages() throws IOException {
        open("backups");
        var slow = hold("maintenance/snapshot");
        try {
            browser.click("button", "Download a snapshot");
            browser.click("nav a", "Leases");
            browser.find("kvorum-leases", "");
            browser.find(".notice", "The download of a snapshot is running");
        } finally {
            slow.countDown();
        }
        assertThat(ConsolePages.downloaded(downloads, ".db")).isNotEmpty();
    }

    // ------------------------------------------------------------ users

    private String permissions(String role) {
        var response = other.call("auth/role/get", "{role:%s}", role);
        return String.valueOf(response.get("perm")).replace('"', '\'');
    }

    @Test
    void aPermissionIsWhatItsFormHasSaid() throws IOException {
        open("users");
        browser.click("button", "Add role");
        browser.type("dialog [name=name]", " app ");
        console.confirm();
        browser.click("[data-role=app] button", "Add permission");
        browser.click("dialog button.main", "Add");
        browser.type("dialog [name=key]", "*");
        console.confirmInVain("Enter a prefix");
        assertThat(permissions("app")).isEqualTo("null");

        browser.type("dialog [name=key]", " /app/* ");
        browser.select("dialog [name=type]", "READWRITE");
        browser.find("dialog p", "Read and write: all keys that begin with /app/.");
        console.check();
        console.confirm();
        assertThat(permissions("app"))
                .isEqualTo("[{'permType':'READWRITE','key':%s,'range_end':%s}]", base64("/app/"), base64("/app0"));

        browser.click("[data-role=app] button", "Add permission");
        browser.type("dialog [name=key]", "/app/");
        browser.find("dialog .notice", "This replaces the permission \"Read and write\"");
        browser.find("dialog button.main", "Replace");
        console.cancel();

        browser.click("[data-role=app] button", "Delete");
        browser.find("dialog", "Users with this role: none");
        other.addUser("late", "app");
        console.confirmInVain("Something has changed");
        browser.find("dialog", "Users with this role: late");
    }

    @Test
    void onlyAPasswordThatWorksIsSaved() {
        other.call("auth/user/add", "{name:robot,options:{no_password:true}}");
        other.call("auth/user/add", "{name:human,password:human}");
        open("users");
        assertThat(browser.find("[data-user=robot]", "No password").getText()).doesNotContain("Password");

        browser.click("[data-user=human] button", "Password");
        browser.type("dialog [name=password]", "ü".repeat(37));
        browser.type("dialog [name=again]", "ü".repeat(37));
        console.confirmInVain("at most 72 bytes");
    }

    @Test
    void anOutdatedJwtLeadsToTheFormAndEndsADownloadWithAMessage() {
        other.addUser("root", "root");
        other.call("auth/enable", "{}");
        var slow = hold("maintenance/snapshot");
        try {
            open("backups");
            console.logIn("root", "root");
            browser.click("button", "Download a snapshot");
            other.as("root").call("auth/role/add", "{name:unrelated}");
            console.go("users");
            browser.find("kvorum-users", "unrelated");
            console.go("keys?key=/any");

            browser.find(".login", "Log in");
            browser.find(".toasts", "The download of a snapshot did not finish. The login has ended.");
            console.logIn("root", "root");
            browser.find(".account", "root");
        } finally {
            slow.countDown();
            other.as("root").call("auth/disable", "{}");
        }
    }

    // ------------------------------------------------------------ members

    private void alarm(String action, String alarm, long member) {
        other.call(
                "maintenance/alarm",
                "{action:%s,alarm:%s,memberID:'%s'}",
                action,
                alarm,
                Long.toUnsignedString(member));
    }

    @Test
    void allAlarmsOfAKindAreDisarmedAndTheRestIsNamed() {
        long revision = other.put("/full", "");
        long self = cluster.idOf(cluster.member(0));
        long removed = 0xfeedfacecafebeefL;
        try {
            alarm("ACTIVATE", "NOSPACE", self);
            alarm("ACTIVATE", "NOSPACE", removed);
            open("members");
            browser.find(".notice", "removed member feedfacecafebeef");
            browser.click("button", "Compact");
            console.confirm();
            browser.find(".toasts", "up to revision " + String.format(Locale.US, "%,d", revision));

            alarm("ACTIVATE", "CORRUPT", removed);
            browser.find(".notice", "CORRUPT");
            browser.await("""
                    [...document.querySelectorAll('.notice')].find(one => one.innerText.includes('NOSPACE'))
                        .querySelector('button').click() ?? true
                    """);
            console.confirm();
            browser.find(".toasts", "Writes are still rejected, because of CORRUPT");
            browser.await("!document.querySelector('main').innerText.includes('NOSPACE')");
            browser.click("button", "Disarm");
            console.confirm();
            browser.find(".toasts", "No alarm is active");
            assertThat(other.put("/full", "")).isEqualTo(revision + 1);
        } finally {
            alarm("DEACTIVATE", "NOSPACE", self);
            alarm("DEACTIVATE", "NOSPACE", removed);
            alarm("DEACTIVATE", "CORRUPT", removed);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aMemberStartsWithTheCommandThatThePageShows(@TempDir Path directory) throws IOException {
        var host = cluster.freshHost();
        open("members");
        browser.click("button", "Add member");
        browser.type("dialog [name=name]", "second");
        browser.type("dialog [name=urls]", "http://" + host + ":2380");
        browser.click("dialog [name=voter]", "");
        browser.find("dialog [role=alert]", "The cluster loses its quorum");
        browser.click("dialog [name=voter]", "");
        browser.find("dialog button.main", "Add as a learner");
        console.confirm();
        var command = browser.find(".command", "--name=second").getText();
        console.check();

        var shell = new ProcessBuilder("sh", "-c", "exec " + command).directory(directory.toFile());
        shell.environment().put("PATH", MemberProcess.program().getParent() + ":" + System.getenv("PATH"));
        shell.environment().put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS);
        var second = new MemberProcess(directory);
        started.add(second);
        second.spawn(shell);
        browser.find(".notice", "second has caught up");
        var steps = browser.run("return location.hash.slice(2)").toString();

        await("the console of the learner", () -> {
            browser.open("about:blank");
            browser.open("http://" + host + ":2379/console/#/platform");
            return Optional.of(browser.text("body")).filter(text -> text.contains("Kvorum"));
        });
        browser.find("#engine", "bbolt");
        assertThat(browser.text("main")).contains("is a learner").doesNotContain("Switch engine");

        open(steps);
        browser.find(".notice", "second has caught up");
        browser.click("button", "Promote");
        browser.find("dialog", "needs 2 of 2 voters");
        console.confirm();
        browser.find(".notice", "second has joined, and votes");

        // Its alarm outlasts it.
        alarm("ACTIVATE", "CORRUPT", Long.parseUnsignedLong(steps.replaceFirst(".*id=(\\w+).*", "$1"), 16));
        browser.click("button", "Remove");
        browser.find("dialog", "needs 1 of 1 voter");
        console.confirm();
        browser.find(".notice", "of removed member");
        browser.click("button", "Disarm");
        console.confirm();
        browser.find(".toasts", "No alarm is active");
    }
}
