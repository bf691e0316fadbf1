// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.Futures;
import org.kvorum.text.Json;

/** Carries a request with its caller to the console of another member, and the response back. Thread-safe. */
public record Forwarding(KvorumMember member) {
    /** The topic of these queries between members. */
    public static final String TOPIC = "console.request";

    private static final Duration DATA_TIMEOUT = Duration.ofSeconds(5);
    /** A switch of the engine copies all data. */
    private static final Duration ACTION_TIMEOUT = Duration.ofHours(12);

    /** Has another member carry out a request that was admitted here. */
    CompletableFuture<Object> send(long target, ConsoleRoute route, Query query) {
        var forwarded = request(route, query).toString();
        return member.cluster()
                .query(target, TOPIC, forwarded, route.writes() ? ACTION_TIMEOUT : DATA_TIMEOUT)
                .handle((reply, failure) -> {
                    if (failure == null && reply.isPresent()) {
                        return responseIn(JsonParser.parseString(reply.get().toStringUtf8())
                                .getAsJsonObject());
                    }
                    if (route.writes()) {
                        var title = route.place() == ConsoleRoute.Place.LEADER ? "The leader " : "Member ";
                        throw silence(title + MemberInfo.label(member.cluster().members(), target), failure);
                    }
                    return answers(false, new Json());
                });
    }

    private static ConsoleException silence(String name, @Nullable Throwable failure) {
        if (failure == null) {
            return new ConsoleException(
                    ConsoleException.CONFLICT,
                    name + " runs etcd, or its console has not started. Use kvorumctl for it.");
        }
        var error = Futures.unwrap(failure) instanceof RequestException refused ? refused.error() : ErrorCode.OTHER;
        return switch (error) {
            case UNREACHABLE ->
                new ConsoleException(
                        ConsoleException.UNAVAILABLE,
                        name + " is unreachable, so nothing was done. Check that it is running.");
            case TIMEOUT ->
                new ConsoleException(
                        ConsoleException.UNAVAILABLE,
                        name + " received the request, but did not respond. Check its log output for the result.");
            default -> ConsoleException.of(failure);
        };
    }

    /** Adds to data whether their member has responded. */
    static Json answers(boolean responses, Json data) {
        return data.put("reachable", responses);
    }

    /** The token stays here: a member that has restarted would not know it. */
    private static Json request(ConsoleRoute route, Query query) {
        var call = Objects.requireNonNull(query.caller().call());
        var request = new Json()
                .put("path", route.path())
                .put("parameters", query.parameters())
                .put("certificate", call.certificateName())
                .put("address", call.remoteAddress());
        if (query.caller().kind() == Caller.Kind.USER) {
            request.put("user", query.caller().username());
        }
        return request;
    }

    /** Returns the route of a request that has arrived. */
    static String path(JsonObject request) {
        return request.get("path").getAsString();
    }

    /** Reads a request that has arrived. Its caller has the permissions that its user has here. */
    Query query(JsonObject request, ApiMethod method) {
        var parameters = new TreeMap<String, String>();
        request.getAsJsonObject("parameters")
                .asMap()
                .forEach((name, value) -> parameters.put(name, value.getAsString()));
        var call = new ClientCall(
                method.path(), false, request.get("certificate").getAsString(), request.get("address")::getAsString);
        var caller = request.has("user")
                ? Caller.user(
                        request.get("user").getAsString(), member.users().auth().revision(), "")
                : Caller.unknown();
        return new Query(method, parameters, caller.in(call));
    }

    /** Returns the reply for a response in JSON, or for a failure. */
    static String reply(@Nullable String json, @Nullable Throwable failure) {
        if (failure == null) {
            return "{\"response\":" + json + "}";
        }
        var refusal = ConsoleException.of(failure);
        return new Json()
                .put("status", refusal.status())
                .put("refusal", refusal.getMessage())
                .toString();
    }

    private static JsonElement responseIn(JsonObject reply) {
        if (reply.has("refusal")) {
            throw new ConsoleException(
                    reply.get("status").getAsInt(), reply.get("refusal").getAsString());
        }
        return reply.get("response");
    }
}
