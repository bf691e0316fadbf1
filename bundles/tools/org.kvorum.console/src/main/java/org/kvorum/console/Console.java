// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import static org.kvorum.api.auth.Access.EVERYBODY;
import static org.kvorum.api.auth.Access.ROOT;
import static org.kvorum.api.auth.Access.USERS;
import static org.kvorum.console.Route.atOnce;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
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

    private final Member member;
    private final ConsoleServices services;
    private final EventLoop loop;
    private final Assets assets = new Assets();
    private final ClusterView cluster;
    private final History history;
    private final BackupView backups;
    private final Router router;

    Console(Member member, Environment environment, ConsoleServices services) {
        this.member = member;
        this.services = services;
        this.loop = environment.newEventLoop("console", failure -> LOG.error("the console failed", failure));
        this.cluster = new ClusterView(member, loop, environment.clock());
        this.history = new History(services::metrics, member.diagnostics()::usage, loop, environment.clock());
        this.backups = new BackupView(member, services::settings, loop, environment.ticker());
        this.router = new Router(member, routes());
    }

    /** Returns all kinds of requests. Those for root show keys or settings without a check of permissions. */
    private List<Route> routes() {
        return List.of(
                Route.of("data/session", EVERYBODY, atOnce(query -> session(query.caller()))),
                Route.of("data/cluster", USERS, query -> cluster.next(query.text("seen"))),
                Route.ofMember("data/history", USERS, query -> history.after(query.number("after"), isRoot(query))),
                Route.ofMember("data/slow", ROOT, atOnce(query -> slowRequests())),
                // the cluster is above, its data below
                Route.ofKeys("data/keys", USERS, query -> new KeyTree(member).list(query)),
                Route.ofKeys("data/search", USERS, query -> KeySearch.page(member, query)),
                Route.ofKeys("data/locks", USERS, query -> new LockList(member).list(query)),
                Route.ofKeys("data/leases", USERS, query -> new LeaseList(member).list(query)),
                Route.ofKeys("data/lease", USERS, query -> new LeaseList(member).one(query)),
                Route.of("data/times", USERS, query -> new WriteTimes(member).list(query)),
                Route.of("data/backups", ROOT, query -> backups.show()),
                Route.ofMember("data/platform", ROOT, query -> CompletableFuture.supplyAsync(this::platform, loop)),
                Route.ofMember("data/settings", ROOT, atOnce(query -> SettingsTable.of(services.settings()))));
    }

    private boolean isRoot(Query query) {
        return member.users().auth().checkRoot(query.caller()) == null;
    }

    @Override
    public CompletionStage<WebResponse> answer(WebRequest request) {
        var refusal =
                Access.refusal(request, services.settings(), member.cluster().members());
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        var path = request.path().substring(PATH.length());
        if (path.startsWith("/data/") || path.startsWith("/action/")) {
            return router.answer(path.substring(1), request);
        }
        return CompletableFuture.completedFuture(
                request.method().equals("GET") ? assets.answer(path, request) : WebResponse.text(405, "Use GET.\n"));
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

    private JsonElement platform() {
        return PlatformView.of(services.framework(), services.plugins(), member.maintenance().storage());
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

    @Override
    public void close() {
        cluster.close();
        loop.close();
    }
}
