// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.auth.Permission;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.tls.TestCertificates;

/** The console in a browser, with users and with certificates. */
@Needs(Program.CHROMIUM)
class ConsoleLoginTest {
    @TempDir
    private Path directory;

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Test
    void aLimitedUserIsOfferedOnlyWhatWorks() throws Exception {
        try (var browser = Browser.start();
                var cluster = KvorumCluster.start(directory, 1, "--bcrypt-cost=4")) {
            var client = cluster.member(0).client();
            for (var key : List.of("/app/own", "/docs/readable", "/secret/hidden")) {
                get(client.getKVClient().put(bytes(key), bytes("value")));
            }
            long lease = get(client.getLeaseClient().grant(900)).getID();
            get(client.getLockClient().lock(bytes("/secret/lock"), lease));
            var auth = client.getAuthClient();
            get(auth.userAdd(bytes("root"), bytes("r")));
            get(auth.userGrantRole(bytes("root"), bytes("root")));
            get(auth.userAdd(bytes("alice"), bytes("wonder")));
            get(auth.roleAdd(bytes("app")));
            get(auth.roleGrantPermission(bytes("app"), bytes("/app/"), bytes("/app0"), Permission.Type.READWRITE));
            get(auth.roleGrantPermission(bytes("app"), bytes("/docs/"), bytes("/docs0"), Permission.Type.READ));
            get(auth.userGrantRole(bytes("alice"), bytes("app")));
            get(auth.authEnable());

            var console = new ConsolePages(browser);
            console.open(cluster.member(0), "keys?key=/docs/readable");
            console.check();
            assertThat(browser.text("body")).doesNotContain("error", "empty");
            assertThat(browser.errors()).isEmpty();
            console.logIn("alice", "wrong");
            browser.find("[role=alert]", "Invalid user name or password.");
            // The browser itself logs each refusal.
            assertThat(browser.errors()).singleElement().asString().contains("auth/authenticate");

            console.logIn("alice", "wonder");
            console.findValue("value");
            browser.find("[role=treeitem]", "/app/");
            assertThat(browser.text("body")).doesNotContain("secret", "Edit", "Delete", "Export", "Settings");
            console.go("keys?key=/app/own");
            browser.find("button", "Edit");
            console.go("keys?key=/secret/hidden");
            browser.find(".empty", "No permission to read this key");
            console.go("locks");
            browser.find(".empty", "No locks that you can read");
            console.go("watch");
            browser.click(".empty a", "/app/");
            browser.find(".empty", "Waiting for changes");
            console.go("members");
            browser.find(".member", "Leader");
            assertThat(browser.run("return document.querySelectorAll('main button').length"))
                    .isEqualTo(0L);
            console.go("settings");
            browser.find(".empty", "Only for administrators");
            for (var page : List.of("overview", "performance", "leases")) {
                console.go(page);
                browser.find("kvorum-" + page + " .panel", "");
            }
            assertThat(browser.errors()).isEmpty();
        }
    }

    /** Begins as kubeadm leaves a member, and ends as docs/operate/users.md recommends. */
    @Test
    @Needs({Program.NSS_TOOLS, Program.OPENSSL})
    void aBrowserWithACertificateWorksWithAndWithoutUsers(@TempDir Path home) throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var server = authority.issue("node1", "127.0.0.1");
        var client = authority.issue("operator");
        int[] ports = FreePorts.of(2);
        var url = "https://127.0.0.1:" + ports[0];
        var flags = List.of(
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:" + ports[1],
                "--cert-file=" + server.certificateFile(),
                "--key-file=" + server.keyFile(),
                "--trusted-ca-file=" + authority.file(),
                "--client-cert-auth",
                "--bcrypt-cost=4");
        try (var browser = Browser.withCertificate(home, authority.file(), client.certificateFile(), client.keyFile());
                var member = new MemberProcess(directory, flags)) {
            member.start();
            KvorumCluster.await("the console", () -> {
                browser.open(url + "/console/");
                return Optional.of(browser.text("body")).filter(text -> text.contains("Kvorum"));
            });
            var unused = browser.errors();
            var console = new ConsolePages(browser);
            browser.find(".hero", "1 of 1 voter available");

            console.go("users");
            addAdministrator(console, "root");
            browser.click("button", "Enable");
            console.confirm();
            browser.find("form", "Your certificate names operator, which is not a user");
            console.logIn("root", "secret");
            addAdministrator(console, "operator");

            browser.click("[aria-label='Log out']", "");
            browser.find(".account", "operator");
            // Until the page learned that authentication was enabled, it still polled without a token.
            assertThat(browser.errors()).allMatch(error -> error.matches(".*/console/data/.* status of 401 .*"));
            console.go("keys");
            browser.click("button", "New key");
            browser.type("dialog [name=key]", "greeting");
            console.confirm();
            browser.click("#save", "");
            browser.find(".toasts", "Saved");
            console.go("");
            browser.find(".hero", "1 of 1 voter available");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void addAdministrator(ConsolePages console, String name) {
        var browser = console.browser();
        browser.click("button", "Add user");
        browser.type("dialog [name=name]", name);
        browser.type("dialog [name=password]", "secret");
        browser.type("dialog [name=again]", "secret");
        console.confirm();
        browser.click("[data-user=" + name + "] button", "Grant role");
        console.confirm();
        browser.find("[data-user=" + name + "] .chip", "root");
    }
}
