// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.itests.process.cluster.ClusterMember;
import org.kvorum.itests.process.cluster.KvorumCluster;

/** Opens pages of the console in a browser. */
record ConsolePages(Browser browser) {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    /** The console starts some seconds after the member. */
    static void awaitConsole(ClusterMember member) {
        KvorumCluster.await(
                "the console",
                () -> request(member, "/console/").statusCode() == 200 ? Optional.of(true) : Optional.empty());
    }

    /** Opens a page, as soon as the console has started. */
    void open(ClusterMember member, String page) {
        awaitConsole(member);
        browser.open("about:blank");
        browser.open(member.clientUrl() + "/console/#/" + page);
    }

    /** Goes to another address of the open console, as a link does. */
    void go(String page) {
        browser.run("return location.hash = '#/' + arguments[0]", page);
    }

    void logIn(String user, String password) {
        browser.type("input[name=name]", user);
        browser.type("input[name=password]", password);
        browser.click("button", "Log in");
    }

    /** Confirms the open dialog, and waits until its action has succeeded. */
    void confirm() {
        browser.click("dialog button.main", "");
        browser.await("!document.querySelector('dialog')");
    }

    /** Confirms the open dialog, and waits until it rejects its action with a text. */
    void confirmInVain(String text) {
        browser.click("dialog button.main", "");
        browser.find("dialog [role=alert]", text);
    }

    void cancel() {
        browser.click("dialog button", "Cancel");
        browser.await("!document.querySelector('dialog')");
    }

    /** Waits until the browser has saved a file, and returns its content. */
    static byte[] downloaded(Path directory, String suffix) throws IOException {
        var file = KvorumCluster.await("a file " + suffix, () -> {
            var files = directory.toFile().listFiles(one -> one.getName().endsWith(suffix) && one.length() > 0);
            return Stream.of(files).map(File::toPath).findFirst();
        });
        var content = Files.readAllBytes(file);
        Files.delete(file);
        return content;
    }

    /** Waits until the editor, or the viewer of a value, shows a text. */
    void findValue(String text) {
        browser.await("document.querySelector('kvorum-editor')?.shadowRoot?.textContent.includes(arguments[0])", text);
    }

    /** Begins an edit of the open key, and types at the beginning of its value. */
    void edit(String text) {
        browser.click("button", "Edit");
        browser.await("document.activeElement.label === 'New value'");
        browser.press(text);
    }

    /** Waits until the page has loaded, and checks its accessibility and that it fits the screen. */
    void check() throws IOException {
        browser.await("document.querySelector('h1') && !document.querySelector('.loading')");
        var address =
                browser.run("return `${location.hash} at ${innerWidth} px`").toString();
        assertThat(browser.violations()).as(address).isEmpty();
        assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                .as(address + " fits the screen")
                .isEqualTo(true);
    }

    /** Requests something like a page of another site. */
    static HttpResponse<String> request(ClusterMember member, String path) throws InterruptedException {
        return request(member, path, "http://elsewhere.example");
    }

    static HttpResponse<String> request(ClusterMember member, String path, String origin) throws InterruptedException {
        try {
            return CLIENT.send(
                    HttpRequest.newBuilder(URI.create(member.clientUrl() + path))
                            .header("Origin", origin)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
