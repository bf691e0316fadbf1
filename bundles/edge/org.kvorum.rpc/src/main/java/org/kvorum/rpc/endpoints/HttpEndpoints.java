// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.endpoints;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.http.web.Profiles;
import org.kvorum.rpc.gateway.JsonGateway;

/** Selects the handler for a path. Thread-safe. */
public final class HttpEndpoints {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final String OLD_PREFIX = "/v3beta/";
    private static final String PREFIX = "/v3/";

    private final HealthChecks health;
    private final Pages pages;
    private final AccessRules rules;
    private final KvorumMember member;
    private final Options options;
    private final Supplier<JsonGateway> newGateway;

    /** Created by its first request, because reading the descriptors takes longer than the rest of the start. */
    private @Nullable JsonGateway gateway;

    /**
     * The settings of the endpoints.
     *
     * @param gateway whether the JSON gateway is on
     * @param cors the other origins whose pages may send requests
     * @param hostWhitelist the hosts that requests may name
     * @param usersFromCertificates whether the certificates of clients name users
     * @param pages the pages of other bundles
     * @param profiles the profiles of this process; {@code null} if clients may not read them
     * @param scrapes makes the metrics page
     * @param missingServices returns the parts of the client API whose bundles are not active
     */
    public record Options(
            boolean gateway,
            List<String> cors,
            List<String> hostWhitelist,
            boolean usersFromCertificates,
            PageMounts pages,
            @Nullable Profiles profiles,
            EventLoop scrapes,
            Supplier<List<String>> missingServices) {}

    /** Creates the endpoints of a member. */
    public HttpEndpoints(
            KvorumMember member,
            Metrics metrics,
            Exposition exposition,
            Supplier<JsonGateway> newGateway,
            Options options) {
        this.health = new HealthChecks(member, metrics, options.missingServices());
        this.pages = new Pages(member, exposition, metrics, options.scrapes());
        this.rules = new AccessRules(options.cors(), options.hostWhitelist());
        this.member = member;
        this.options = options;
        this.newGateway = newGateway;
    }

    /** Routes a request to the endpoints for monitoring: metrics and health, without access rules. */
    public HttpBody forMetrics(HttpExchange exchange) {
        return whole(exchange, request -> {
            if (!request.redirectToCleanPath()) {
                monitoring(request);
            }
        });
    }

    /** Routes a request to no endpoint, for gRPC ports when HTTP has its own port. */
    public static HttpBody none(HttpExchange exchange) {
        return whole(exchange, HttpEndpoints::notFound);
    }

    /** Routes a request to the endpoints for clients: all of them. */
    public HttpBody forClients(HttpExchange exchange) {
        var path = exchange.path();
        var mount = options.pages().find(path);
        if (mount != null) {
            // without the headers that allow pages of other origins to read the response
            return rules.refusesHost(exchange) ? HttpBody.IGNORED : forPages(exchange, mount);
        }
        boolean forGateway = options.gateway() && (path.startsWith(PREFIX) || path.startsWith(OLD_PREFIX));
        if (!forGateway) {
            return whole(exchange, request -> {
                if (!rules.answered(request) && !request.redirectToCleanPath()) {
                    page(request);
                }
            });
        }
        if (refusesCertificate(exchange)
                || rules.refusesOtherSite(exchange)
                || rules.answered(exchange)
                || exchange.redirectToCleanPath()) {
            return HttpBody.IGNORED;
        }
        var current = path.startsWith(OLD_PREFIX) ? PREFIX + path.substring(OLD_PREFIX.length()) : path;
        var served = gateway();
        // A certificate does not identify users here, because in etcd it would be that of the gateway itself.
        if (exchange.wantsWebSocket()) {
            exchange.upgradeToWebSocket(request -> served.open(request, current, null), served.bodyBytesMax());
            return HttpBody.IGNORED;
        }
        return served.open(exchange, current, null);
    }

    private HttpBody forPages(HttpExchange exchange, PageMounts.Mount mount) {
        var below = exchange.path().substring(mount.path().length());
        if (!below.startsWith(PREFIX) || !mount.pages().passesToGateway(exchange.head())) {
            return HttpRouter.of(mount.pages()).open(exchange);
        }
        var user = options.usersFromCertificates() ? exchange.certificateName().orElse(null) : null;
        return gateway().open(exchange, below, user);
    }

    /**
     * The gateway identifies users only by tokens. Rejects a certificate that names a user, because the request would
     * not be made as that user.
     */
    private boolean refusesCertificate(HttpExchange exchange) {
        boolean named = options.usersFromCertificates()
                && member.users().auth().isEnabled()
                && !exchange.certificateName().orElse("").isEmpty();
        if (named) {
            exchange.text(
                    400,
                    "CommonName of client sending a request against gateway will be ignored and not used as expected\n");
        }
        return named;
    }

    private void page(HttpExchange exchange) {
        var profiles = options.profiles();
        if (profiles != null && Profiles.serves(exchange.path())) {
            get(exchange, profiles::serve);
            return;
        }
        switch (exchange.path()) {
            case "/version" -> get(exchange, pages::version);
            case "/debug/vars" -> get(exchange, pages::variables);
            default -> monitoring(exchange);
        }
    }

    private void monitoring(HttpExchange exchange) {
        var path = exchange.path();
        if (path.equals("/metrics")) {
            pages.metrics(exchange);
        } else if (path.equals("/health")) {
            get(exchange, health::health);
        } else if (path.equals("/livez") || path.startsWith("/livez/")) {
            get(exchange, health::livez);
        } else if (path.equals("/readyz") || path.startsWith("/readyz/")) {
            get(exchange, health::readyz);
        } else {
            notFound(exchange);
        }
    }

    static void notFound(HttpExchange exchange) {
        exchange.text(404, "404 page not found\n");
    }

    private static void get(HttpExchange exchange, Consumer<HttpExchange> page) {
        if (exchange.method().equals("GET")) {
            page.accept(exchange);
        } else {
            exchange.header("Allow", "GET");
            exchange.text(405, "Method Not Allowed\n");
        }
    }

    private static HttpBody whole(HttpExchange exchange, Consumer<HttpExchange> serve) {
        return HttpBody.whole(
                BODY_BYTES_MAX, body -> serve.accept(exchange), refusal -> exchange.text(413, refusal + "\n"));
    }

    private synchronized JsonGateway gateway() {
        if (gateway == null) {
            gateway = newGateway.get();
        }
        return gateway;
    }
}
