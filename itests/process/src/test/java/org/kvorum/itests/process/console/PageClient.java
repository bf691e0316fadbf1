// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.console.PageClient.objects;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.kvorum.itests.process.cluster.KvorumCluster;

/**
 * Sends the requests of the console's pages to a member, without a browser.
 *
 * @param token empty for none
 */
record PageClient(HttpClient http, String url, String token) {
    /** Returns the same client after a login. */
    PageClient as(String user, String password) {
        var login = v3("auth/authenticate", "{name:'" + user + "',password:'" + password + "'}");
        return new PageClient(http, url, login.get("token").getAsString());
    }

    /** Returns data that must not be refused. */
    JsonObject data(String query) {
        return json(read(query));
    }

    HttpResponse<String> read(String query) {
        return send(request("/console/data/" + query));
    }

    HttpResponse<String> act(String query) {
        return post("/console/action/" + query, "", "Kvorum-Console", "1");
    }

    /** Calls a method of the gateway that must not be refused. Names in the request need no quotes. */
    JsonObject v3(String method, String request) {
        return json(
                post("/console/v3/" + method, JsonParser.parseString(request).toString(), "Kvorum-Console", "1"));
    }

    /** Adds the user {@code root}, and {@code eve} who may read the key {@code a}; the passwords are the names. */
    void enableAuthentication() {
        v3("auth/user/add", "{name:root,password:root}");
        v3("auth/user/grant", "{user:root,role:root}");
        v3("auth/user/add", "{name:eve,password:eve}");
        v3("auth/role/add", "{name:reader}");
        v3("auth/role/grant", "{name:reader,perm:{permType:READ,key:'YQ=='}}");
        v3("auth/user/grant", "{user:eve,role:reader}");
        v3("auth/enable", "{}");
    }

    /**
     * Sends a POST.
     *
     * @param headers names and values
     */
    HttpResponse<String> post(String path, String body, String... headers) {
        var request = request(path).POST(HttpRequest.BodyPublishers.ofString(body));
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    HttpRequest.Builder request(String path) {
        var request = HttpRequest.newBuilder(URI.create(url + path)).timeout(KvorumCluster.TIMEOUT);
        return token.isEmpty() ? request : request.header("Authorization", token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    static JsonObject json(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    /** Returns the objects in a list. */
    static List<JsonObject> objects(JsonObject parent, String list) {
        return parent.getAsJsonArray(list).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Returns one field of each object in a list. */
    static List<String> texts(JsonObject parent, String list, String field) {
        return objects(parent, list).stream()
                .map(object -> object.get(field).getAsString())
                .toList();
    }
}
