// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kvorum.api.auth.Call;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.Tokens;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.Request;
import org.kvorum.api.web.WebRequest;
import org.kvorum.api.web.WebResponse;

/** Finds the route of a request, identifies its caller and admits it. Thread-safe. */
final class Router {
    private static final int METHOD_NOT_ALLOWED = 405;

    private final Member member;
    private final Map<String, Route> routes;

    Router(Member member, List<Route> routes) {
        this.member = member;
        this.routes = routes.stream().collect(Collectors.toUnmodifiableMap(Route::path, route -> route));
    }

    /**
     * Answers a request of a page.
     *
     * @param path below {@code /console/}
     */
    CompletionStage<WebResponse> answer(String path, WebRequest request) {
        var route = routes.get(path);
        if (route == null) {
            return refused(Refusal.NOT_FOUND, "This member does not know the request. Load the page again.");
        }
        var expected = route.writes() ? "POST" : "GET";
        if (!request.method().equals(expected)) {
            return refused(METHOD_NOT_ALLOWED, "Use " + expected + ".");
        }
        var parameters = new TreeMap<String, String>();
        request.query().forEach((name, values) -> parameters.put(name, values.get(0)));
        var auth = member.users().auth();
        var caller = auth.isEnabled()
                ? auth.identify(Tokens.presented(request.header("Authorization").orElse("")), "")
                : Caller.unknown();
        var call = new Call(route.method().path(), false, "", request::remoteAddress);
        return CompletableFuture.completedFuture(new Query(route.method(), parameters, caller.in(call)))
                .thenCompose(query -> admitted(route, query))
                .handle((json, failure) -> failure == null ? Access.json(json) : Refusal.of(failure).response())
                .whenComplete((response, failure) -> {
                    call.responded(response == null ? 0 : response.body().length());
                    call.end();
                });
    }

    private CompletableFuture<JsonElement> admitted(Route route, Query query) {
        Supplier<CompletableFuture<JsonElement>> action = () ->
                route.handler().answer(query).<JsonElement>thenApply(json -> json).toCompletableFuture();
        var text = route.writes() ? query.parameters().toString() : "";
        return route.admitsItself()
                ? action.get()
                : member.admit(Request.withoutKeys(query.method(), text), query.caller(), action);
    }

    private static CompletionStage<WebResponse> refused(int status, String sentences) {
        return CompletableFuture.completedFuture(new Refusal(status, sentences).response());
    }
}
