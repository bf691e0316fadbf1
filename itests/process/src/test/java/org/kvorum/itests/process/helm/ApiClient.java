// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A client of the API server. Bodies are JSON, in which single quotes stand for double ones. */
final class ApiClient {
    static final String NAMESPACE = "store";

    /** The path of the pods, secrets and other basic objects of the namespace. */
    static final String CORE = "/api/v1/namespaces/" + NAMESPACE;

    /** The address of {@code kubectl proxy}. */
    private static final String URL = "http://127.0.0.1:8001";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Returns the path of the namespace in a group such as {@code apps}. */
    static String group(String name) {
        return "/apis/" + name + "/v1/namespaces/" + NAMESPACE;
    }

    Json get(String path) throws IOException, InterruptedException {
        return require("GET", path, "");
    }

    void create(String path, String body) throws IOException, InterruptedException {
        require("POST", path, body);
    }

    void patch(String path, String body) throws IOException, InterruptedException {
        require("PATCH", path, body);
    }

    void delete(String path) throws IOException, InterruptedException {
        require("DELETE", path, "");
    }

    private Json require(String method, String path, String body) throws IOException, InterruptedException {
        var response = send(method, path, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return Json.parse(response.body());
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(URL + path))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
