// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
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
