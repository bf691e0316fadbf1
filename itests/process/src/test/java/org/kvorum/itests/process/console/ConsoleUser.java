// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the requests of the console's pages as one user, without a browser. */
record ConsoleUser(HttpClient http, String url, String token) {
    /** Logs in with the name as the password, and waits for the console, which starts after its member. */
    static ConsoleUser login(String url, String name) throws IOException, InterruptedException {
        var http = HttpClient.newHttpClient();
        var request = HttpRequest.newBuilder(URI.create(url + "/v3/auth/authenticate"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"" + name + "\",\"password\":\"" + name + "\"}"));
        var reply = json(http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
        var session = HttpRequest.newBuilder(URI.create(url + "/console/data/session"))
                .build();
        await(
                "the console",
                () -> Optional.of(get(http.sendAsync(session, HttpResponse.BodyHandlers.discarding())))
                        .filter(response -> response.statusCode() == 200));
        return new ConsoleUser(http, url, reply.get("token").getAsString());
    }

    /** Sends a request for a path below {@code /console/}. */
    HttpResponse<String> send(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url + "/console/" + path))
                .header("Authorization", token)
                .header("Kvorum-Console", "1");
        if (!path.startsWith("data/")) {
            request.POST(HttpRequest.BodyPublishers.noBody());
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the response to a request that must succeed. */
    JsonObject ask(String path) {
        try {
            return json(send(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Returns the elements of a list on all pages; the path has a parameter already. */
    List<JsonObject> all(String path, String list) {
        var page = ask(path);
        var all = new ArrayList<>(objects(page, list));
        while (page.has("next")) {
            page = ask(path + "&after=" + page.get("next").getAsString());
            all.addAll(objects(page, list));
        }
        return all;
    }

    private static JsonObject json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    static List<JsonObject> objects(JsonObject object, String list) {
        return object.getAsJsonArray(list).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns some fields with spaces between them, and a dash for one that is absent. */
    static String fields(JsonObject object, String... names) {
        return Stream.of(names)
                .map(name -> object.has(name) ? object.get(name).getAsString() : "-")
                .collect(Collectors.joining(" "));
    }

    static String encoded(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }

    static String decoded(JsonElement base64) {
        return new String(Base64.getUrlDecoder().decode(base64.getAsString()), UTF_8);
    }
}
