// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import static org.kvorum.api.auth.Access.ROOT;
import static org.kvorum.api.auth.Access.USERS;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.auth.Call;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.Tokens;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.Setting;
import org.kvorum.api.web.WebPages;
import org.kvorum.api.web.WebRequest;
import org.kvorum.api.web.WebResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console of one member. */
final class Console implements WebPages, AutoCloseable {
    /** Where the member serves the console. */
    static final String PATH = "/console";

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final String DATA = PATH + "/data/";

    /** The kinds of data. Those for root show keys or settings without a check of permissions. */
    private static final Map<String, Method> METHODS = Map.of(
            "cluster", method("Cluster", USERS),
            "keys", method("Keys", USERS),
            "locks", method("Locks", USERS),
            "history", method("History", USERS),
            "slow", method("SlowRequests", ROOT),
            "settings", method("Settings", ROOT));

    private static final int NOT_FOUND = 404;
    private static final int UNAUTHORIZED = 401;

    private final Member member;
    private final ConsoleServices services;
    private final EventLoop loop;
    private final Assets assets = new Assets();
    private final ClusterView cluster;
    private final KeyTree keys;
    private final LockList locks;
    private final History history;

    Console(Member member, Environment environment, ConsoleServices services) {
        this.member = member;
        this.services = services;
        this.loop = environment.newEventLoop("console", failure -> LOG.error("the console failed", failure));
        this.cluster = new ClusterView(member, loop, environment.clock());
        this.keys = new KeyTree(member);
        this.locks = new LockList(member);
        this.history = new History(services::metrics, member.diagnostics()::usage, loop, environment.clock());
    }

    private static Method method(String name, org.kvorum.api.auth.Access access) {
        return new Method("kvorum.Console/" + name, false, access);
    }

    @Override
    public CompletionStage<WebResponse> answer(WebRequest request) {
        var refusal =
                Access.refusal(request, services.settings(), member.cluster().members());
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedFuture(WebResponse.text(405, "use GET\n"));
        }
        var path = request.path();
        if (!path.startsWith(DATA)) {
            return CompletableFuture.completedFuture(assets.answer(path.substring(PATH.length()), request));
        }
        return data(path.substring(DATA.length()), request);
    }

    private CompletionStage<WebResponse> data(String name, WebRequest request) {
        var auth = member.users().auth();
        var caller = auth.isEnabled()
                ? auth.identify(Tokens.presented(request.header("Authorization").orElse("")), "")
                : Caller.unknown();
        if (name.equals("session")) {
            return CompletableFuture.completedFuture(Access.json(session(caller)));
        }
        var method = METHODS.get(name);
        if (method == null) {
            return CompletableFuture.completedFuture(WebResponse.text(NOT_FOUND, "no such data\n"));
        }
        var call = new Call(method.path(), false, "", request::remoteAddress);
        CompletableFuture<WebResponse> answer;
        try {
            answer = admitted(name, method, request, caller.in(call));
        } catch (IllegalArgumentException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.exceptionally(Console::refused).whenComplete((response, failure) -> {
            call.responded(response == null ? 0 : response.body().length());
            call.end();
        });
    }

    private CompletableFuture<WebResponse> admitted(String name, Method method, WebRequest request, Caller caller) {
        if (name.equals("keys")) {
            return keys.list(
                            method,
                            Base64Text.decode(parameter(request, "prefix")),
                            Base64Text.decode(parameter(request, "after")),
                            caller)
                    .thenApply(Access::json);
        }
        return member.admit(Request.withoutKeys(method, ""), caller, () -> switch (name) {
            case "cluster" -> cluster.next(parameter(request, "seen")).toCompletableFuture();
            case "locks" -> locks.list(method, caller).thenApply(Access::json);
            case "history" ->
                history.after(parameter(request, "after"), member.users().auth().checkRoot(caller) == null)
                        .toCompletableFuture();
            case "slow" -> CompletableFuture.completedFuture(Access.json(slowRequests()));
            default -> CompletableFuture.completedFuture(Access.json(SettingsTable.of(services.settings())));
        });
    }

    private static WebResponse refused(Throwable failure) {
        var cause = Futures.unwrap(failure);
        if (cause instanceof IllegalArgumentException) {
            return WebResponse.text(400, "malformed parameter: " + cause.getMessage() + "\n");
        }
        if (!(cause instanceof RequestException refusal)) {
            throw new CompletionException(cause);
        }
        int status =
                switch (refusal.error()) {
                    // The page then asks for a login.
                    case USER_EMPTY, USER_NOT_FOUND, AUTH_OLD_REVISION -> UNAUTHORIZED;
                    default -> refusal.error().status().httpStatus();
                };
        return WebResponse.text(status, refusal.getMessage() + "\n");
    }

    /** Tells the page whether it needs a login, and for whom it shows data. */
    private JsonElement session(Caller caller) {
        var auth = member.users().auth();
        var session = new JsonObject();
        session.addProperty("authentication", auth.isEnabled());
        boolean valid = auth.checkUser(caller) == null && auth.checkLogin(caller) == null;
        session.addProperty("user", valid ? caller.username() : "");
        session.addProperty("root", valid && auth.checkRoot(caller) == null);
        session.addProperty("valid", valid);
        session.addProperty("gateway", services.settings().get(Setting.ENABLE_GRPC_GATEWAY));
        var pages = new JsonArray();
        services.pages().forEach(page -> {
            var shown = new JsonObject();
            shown.addProperty("title", page.title());
            shown.addProperty("path", page.path());
            pages.add(shown);
        });
        session.add("pages", pages);
        return session;
    }

    private JsonArray slowRequests() {
        var list = new JsonArray();
        services.slowRequests().forEach(slow -> {
            var shown = new JsonObject();
            shown.addProperty("start", slow.start().toEpochMilli());
            shown.addProperty("millis", slow.duration().toMillis());
            shown.addProperty("client", slow.client());
            shown.addProperty("method", slow.method());
            shown.addProperty("content", slow.content());
            shown.addProperty("requestBytes", slow.requestBytes());
            shown.addProperty("responseBytes", slow.responseBytes());
            list.add(shown);
        });
        return list;
    }

    private static String parameter(WebRequest request, String name) {
        return request.query().getOrDefault(name, List.of("")).get(0);
    }

    @Override
    public void close() {
        cluster.close();
        history.close();
        loop.close();
    }
}
