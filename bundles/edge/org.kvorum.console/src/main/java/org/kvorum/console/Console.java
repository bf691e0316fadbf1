// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import static org.kvorum.api.client.rpc.MethodAccess.EVERYBODY;
import static org.kvorum.api.client.rpc.MethodAccess.ROOT;
import static org.kvorum.api.client.rpc.MethodAccess.USERS;
import static org.kvorum.console.request.ConsoleRoute.atOnce;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.console.cluster.BackupView;
import org.kvorum.console.cluster.ClusterView;
import org.kvorum.console.cluster.EventRecorder;
import org.kvorum.console.cluster.HealthMonitor;
import org.kvorum.console.cluster.StatusSource;
import org.kvorum.console.keys.KeyBrowser;
import org.kvorum.console.keys.KeySearch;
import org.kvorum.console.keys.LeaseList;
import org.kvorum.console.keys.LockList;
import org.kvorum.console.keys.UndoAction;
import org.kvorum.console.keys.WriteTimes;
import org.kvorum.console.member.History;
import org.kvorum.console.member.MemberActions;
import org.kvorum.console.member.PlatformView;
import org.kvorum.console.member.SettingsTable;
import org.kvorum.console.member.SlowRequestList;
import org.kvorum.console.request.ConsoleRoute;
import org.kvorum.console.request.ConsoleRouter;
import org.kvorum.console.request.ConsoleServices;
import org.kvorum.console.request.ConsoleSessions;
import org.kvorum.console.request.Forwarding;
import org.kvorum.console.request.Logouts;
import org.kvorum.console.request.Query;
import org.kvorum.console.request.RepeatedRequests;
import org.kvorum.console.request.RequestGuard;
import org.kvorum.console.request.UserList;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console of one member. */
final class Console implements WebPages, AutoCloseable {
    /** Where the member serves the console. */
    static final String PATH = "/console";

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);

    private final KvorumMember member;
    private final ConsoleServices services;
    private final EventLoop loop;
    private final Assets assets = new Assets();
    private final ClusterView cluster;
    private final History history;
    private final BackupView backups;
    private final HealthMonitor health;
    private final ConsoleSessions sessions;
    private final UndoAction undo;
    private final ConsoleRouter router;
    private final RepeatedRequests repeated = new RepeatedRequests();
    /** The registration of the handler for queries of other members. */
    private final List<Cancellable> topics;

    Console(KvorumMember member, Environment environment, ConsoleServices services) {
        this.member = member;
        this.services = services;
        this.loop = environment.newEventLoop("console", failure -> LOG.error("the console failed", failure));
        this.cluster = new ClusterView(member, loop, environment.ticker());
        this.history = new History(services::metrics, member.diagnostics()::usage, loop, environment.clock());
        this.undo = new UndoAction(member, environment, services, loop);
        EventRecorder.start(member, loop, environment);
        var statusSource = new StatusSource(services, environment, loop);
        this.health = new HealthMonitor(member, environment, statusSource);
        this.backups = new BackupView(member, statusSource, environment.ticker());
        this.sessions = new ConsoleSessions(member, services);
        this.router = new ConsoleRouter(member, sessions, routes());
        this.topics = List.of(
                member.cluster().handleQueries(Forwarding.TOPIC, router::respondToForwarded),
                member.cluster().handleQueries(Logouts.TOPIC, new Logouts(member)::respond),
                member.cluster().handleQueries(StatusSource.TOPIC, statusSource::respond));
    }

    /** Returns all kinds of requests. Those for root show keys or settings without a check of permissions. */
    private List<ConsoleRoute> routes() {
        var actions = new MemberActions(member.maintenance());
        return List.of(
                ConsoleRoute.of("data/session", EVERYBODY, atOnce(query -> sessions.describe(query.caller()))),
                ConsoleRoute.of("action/logout", USERS, new Logouts(member)::logOut),
                ConsoleRoute.of(
                        "data/users",
                        ROOT,
                        _ -> CompletableFuture.supplyAsync(
                                new UserList(member.users().auth())::all, loop)),
                ConsoleRoute.of("data/health", USERS, query -> health.current(isRoot(query))),
                ConsoleRoute.of("data/cluster", USERS, query -> cluster.next(query.text("seen"))),
                ConsoleRoute.ofMember(
                        "data/history", USERS, query -> history.after(query.number("after"), isRoot(query))),
                ConsoleRoute.ofMember("data/slow", ROOT, atOnce(query -> SlowRequestList.of(services.slowRequests()))),
                ConsoleRoute.ofLeader("action/lead", ROOT, actions::lead),
                ConsoleRoute.ofMember("action/defragment", ROOT, actions::defragment),
                ConsoleRoute.ofMember("action/engine", ROOT, actions::switchEngine),
                // the cluster is above, its data below
                ConsoleRoute.ofKeys("data/keys", USERS, query -> new KeyBrowser(member).list(query)),
                ConsoleRoute.ofKeys("data/key", USERS, query -> new KeyBrowser(member).one(query)),
                ConsoleRoute.ofKeys("data/search", USERS, query -> KeySearch.page(member, query)),
                ConsoleRoute.ofKeys("data/locks", USERS, query -> new LockList(member).list(query)),
                ConsoleRoute.ofKeys("data/leases", USERS, query -> new LeaseList(member).list(query)),
                ConsoleRoute.ofKeys("data/lease", USERS, query -> new LeaseList(member).one(query)),
                ConsoleRoute.of("data/times", USERS, query -> new WriteTimes(member).list(query)),
                ConsoleRoute.of("data/backups", ROOT, query -> backups.show()),
                ConsoleRoute.ofKeys("action/undo", USERS, undo::respond),
                ConsoleRoute.ofMember(
                        "data/platform", ROOT, query -> CompletableFuture.supplyAsync(this::platform, loop)),
                ConsoleRoute.ofMember("data/settings", ROOT, atOnce(query -> SettingsTable.of(services.settings()))));
    }

    private boolean isRoot(Query query) {
        return member.joined().isDone() && member.users().auth().checkRoot(query.caller()) == null;
    }

    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        var refusal = refusal(request);
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        var path = request.path().substring(PATH.length());
        if (path.startsWith("/data/") || path.startsWith("/action/")) {
            return router.respond(path.substring(1), request);
        }
        return request.method().equals("GET")
                ? CompletableFuture.supplyAsync(() -> assets.respond(path, request), loop)
                : CompletableFuture.completedFuture(WebResponse.text(405, "Use GET.\n"));
    }

    /** {@link RequestGuard} requires a header of a POST that other sites cannot send. */
    @Override
    public boolean passesToGateway(WebRequest head) {
        return head.method().equals("POST") && refusal(head) == null;
    }

    private @Nullable WebResponse refusal(WebRequest request) {
        var refusal = RequestGuard.refusal(
                request, services.settings(), member.cluster().members());
        return refusal == null ? repeated.refusal(request) : refusal;
    }

    private Json platform() {
        return PlatformView.of(
                services.framework(), services.plugins(), member.maintenance().storage());
    }

    @Override
    public void close() {
        topics.forEach(Cancellable::cancel);
        health.close();
        cluster.close();
        undo.close();
        loop.close();
    }
}
