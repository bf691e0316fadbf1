// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;

/** Finds the route of a request, admits the request, and has the right member carry it out. Thread-safe. */
public final class ConsoleRouter {
    private static final int METHOD_NOT_ALLOWED = 405;

    private final KvorumMember member;
    private final ConsoleSessions sessions;
    private final Forwarding forwarding;
    private final Map<String, ConsoleRoute> routes;

    public ConsoleRouter(KvorumMember member, ConsoleSessions sessions, List<ConsoleRoute> routes) {
        this.member = member;
        this.sessions = sessions;
        this.forwarding = new Forwarding(member);
        this.routes = routes.stream().collect(Collectors.toUnmodifiableMap(ConsoleRoute::path, route -> route));
    }

    /**
     * Responds to a request of a page.
     *
     * @param path below {@code /console/}
     */
    public CompletionStage<WebResponse> respond(String path, WebRequest request) {
        var route = routes.get(path);
        if (route == null) {
            return CompletableFuture.completedFuture(unknown().response());
        }
        var expected = route.writes() ? "POST" : "GET";
        if (!request.method().equals(expected)) {
            return CompletableFuture.completedFuture(
                    new ConsoleException(METHOD_NOT_ALLOWED, "Use " + expected + ".").response());
        }
        var parameters = new TreeMap<String, String>();
        request.query().forEach((name, values) -> parameters.put(name, values.get(0)));
        // A page asks for this when a change depends on the response.
        var current = parameters.containsKey("linearizable")
                ? member.linearizableRead()
                : CompletableFuture.<Void>completedFuture(null);
        return current.thenCompose(_ -> sessions.identify(request, route.method()))
                .thenCompose(caller ->
                        admitted(route, new Query(route.method(), parameters, caller), query -> anywhere(route, query)))
                .handle((json, failure) -> failure == null
                        ? RequestGuard.json(json)
                        : ConsoleException.of(failure).response());
    }

    /** Responds to a request that the console of another member has forwarded, after admitting it here too. */
    public CompletionStage<Bytes> respondToForwarded(String forwarded) {
        var request = JsonParser.parseString(forwarded).getAsJsonObject();
        var route = routes.get(Forwarding.path(request));
        CompletableFuture<String> response = route == null || route.place() == ConsoleRoute.Place.HERE
                ? CompletableFuture.failedFuture(unknown())
                : admitted(route, forwarding.query(request, route.method()), query -> here(route, query));
        return response.handle(Forwarding::reply).thenApply(Bytes::utf8);
    }

    private static ConsoleException unknown() {
        return new ConsoleException(
                ConsoleException.NOT_FOUND,
                "The member does not support this request. It may run a different version.");
    }

    /** Returns the response in JSON, and ends the call. */
    private CompletableFuture<String> admitted(
            ConsoleRoute route, Query query, Function<Query, CompletionStage<?>> handler) {
        Supplier<CompletableFuture<String>> action =
                () -> handler.apply(query).thenApply(Object::toString).toCompletableFuture();
        var request = AdmissionRequest.withoutKeys(
                query.method(), route.writes() ? query.parameters().toString() : "");
        var call = Objects.requireNonNull(query.caller().call());
        if (!route.writes()) {
            call.markMonitoring();
        }
        return CompletableFuture.completedFuture(query.caller())
                .thenCompose(caller -> route.admitsItself() ? action.get() : member.admit(request, caller, action))
                .whenComplete((json, failure) -> {
                    call.responded(json == null ? 0 : json.length());
                    call.end();
                });
    }

    private CompletionStage<?> anywhere(ConsoleRoute route, Query query) {
        long target = switch (route.place()) {
            case HERE -> member.memberId();
            case NAMED -> query.text("member").isEmpty() ? member.memberId() : query.id("member");
            case LEADER -> leader();
        };
        return target == member.memberId() ? here(route, query) : forwarding.send(target, route, query);
    }

    private long leader() {
        long leader = member.leader();
        if (leader == 0) {
            throw new RequestException(ErrorCode.NO_LEADER);
        }
        return leader;
    }

    private static CompletionStage<?> here(ConsoleRoute route, Query query) {
        var response = route.handler().respond(query);
        return route.place() == ConsoleRoute.Place.NAMED && !route.writes()
                ? response.thenApply(json -> Forwarding.answers(true, json))
                : response;
    }
}
