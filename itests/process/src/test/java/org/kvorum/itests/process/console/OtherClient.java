// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpClient;
import java.util.Base64;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** A client of the JSON gateway, which changes the cluster while a page is open. */
record OtherClient(PageClient http) {
    private static final int PUTS_PER_REQUEST = 125;

    static OtherClient of(String url) {
        return new OtherClient(new PageClient(HttpClient.newHttpClient(), url, ""));
    }

    /** Returns the same client after a login with the name as the password. */
    OtherClient as(String user) {
        var anonymous = new OtherClient(new PageClient(http.http(), http.url(), ""));
        var login = anonymous.call("auth/authenticate", "{name:%s,password:%s}", user, user);
        return new OtherClient(
                new PageClient(http.http(), http.url(), login.get("token").getAsString()));
    }

    /** Calls a method that must not be refused. Names in the request need no quotes. */
    @SuppressWarnings("AnnotateFormatMethod") // a request without values is no format
    JsonObject call(String method, String request, Object... values) {
        return PageClient.json(http.post(
                "/v3/" + method,
                JsonParser.parseString(request.formatted(values)).toString()));
    }

    static String base64(String text) {
        return "'" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "'";
    }

    private static long revision(JsonObject response) {
        return response.getAsJsonObject("header").get("revision").getAsLong();
    }

    /** Returns the revision, like the other writes. */
    long put(String key, String value) {
        return put(key, value, 0);
    }

    long put(String key, String value, long lease) {
        return revision(call("kv/put", "{key:%s,value:%s,lease:'%d'}", base64(key), base64(value), lease));
    }

    long putAll(Stream<String> keys, String value) {
        return keys.map(key -> "{request_put:{key:" + base64(key) + ",value:" + base64(value) + "}}")
                .gather(Gatherers.windowFixed(PUTS_PER_REQUEST))
                .map(puts -> revision(call("kv/txn", "{success:%s}", puts)))
                .toList()
                .getLast();
    }

    long delete(String key) {
        return revision(call("kv/deleterange", "{key:%s}", base64(key)));
    }

    void compact(long revision) {
        call("kv/compaction", "{revision:%d}", revision);
    }

    /** Returns the value of a key; none if it does not exist. */
    List<String> value(String key) {
        var response = call("kv/range", "{key:%s}", base64(key));
        return response.has("kvs")
                ? PageClient.objects(response, "kvs").stream()
                        .map(pair -> pair.has("value") ? pair.get("value").getAsString() : "")
                        .map(value -> new String(Base64.getDecoder().decode(value), UTF_8))
                        .toList()
                : List.of();
    }

    long grant() {
        return call("lease/grant", "{TTL:3000}").get("ID").getAsLong();
    }

    /** Enters the queue of a lock or an election, as its clients do. Returns the key. */
    String enqueue(String name, long lease, String value) {
        var key = name + "/" + Long.toHexString(lease);
        put(key, value, lease);
        return key;
    }

    /** Adds a user whose password is its name. */
    void addUser(String name, String role) {
        call("auth/user/add", "{name:%s,password:%s}", name, name);
        call("auth/user/grant", "{user:%s,role:%s}", name, role);
    }
}
