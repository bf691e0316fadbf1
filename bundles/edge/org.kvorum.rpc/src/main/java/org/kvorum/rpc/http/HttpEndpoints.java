// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.member.Member;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.rpc.call.CallGate;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.call.LongAnswers;
import org.kvorum.rpc.call.Mounts;
import org.kvorum.rpc.net.HttpSide;
import org.kvorum.tls.CertificateNames;

/** Selects the handler for a path. Thread-safe. */
public final class HttpEndpoints {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final String OLD_PREFIX = "/v3beta/";
    private static final String PREFIX = "/v3/";

    private final HealthChecks health;
    private final Pages pages;
    private final @Nullable Profiles profiles;
    private final PageMounts contributed;
    private final AccessRules rules;
    private final boolean gatewayEnabled;
    private final Member member;
    private final boolean usersFromCertificates;
    private final Mounts mounts;
    private final CallGate gate;
    private final LongAnswers longAnswers;
    private final int requestBytesMax;
    private final InstantSource clock;
    private final ClientMemory memory;

    /** Created by its first request, because reading the descriptors takes longer than the rest of the start. */
    private @Nullable Gateway gateway;

    /**
     * The settings of the endpoints.
     *
     * @param version the version of etcd to show
     * @param gateway whether the JSON gateway is on
     * @param requestBytesMax the size of the largest message for handlers
     * @param cors the origins that may read answers
     * @param hostWhitelist the hosts that requests may name
     * @param usersFromCertificates whether the certificates of clients name users
     * @param pages the pages of other bundles
     * @param profiling makes the profiles of this process; null if clients may not read them
     * @param scrapes makes the metrics page
     * @param clock the time that answers show
     * @param memory the memory for requests
     */
    public record Options(
            String version,
            boolean gateway,
            int requestBytesMax,
            List<String> cors,
            List<String> hostWhitelist,
            PageMounts pages,
            boolean usersFromCertificates,
            @Nullable EventLoop profiling,
            EventLoop scrapes,
            InstantSource clock,
            ClientMemory memory) {}

    /** Creates the endpoints of a member. */
    public HttpEndpoints(
            Member member,
            Metrics metrics,
            Exposition exposition,
            Mounts mounts,
            CallGate gate,
            LongAnswers longAnswers,
            Options options) {
        this.health = new HealthChecks(member, metrics);
        this.pages = new Pages(member, options.version(), exposition, metrics, options.scrapes());
        this.profiles = options.profiling() == null ? null : new Profiles(options.profiling());
        this.contributed = options.pages();
        this.rules = new AccessRules(options.cors(), options.hostWhitelist());
        this.gatewayEnabled = options.gateway();
        this.requestBytesMax = options.requestBytesMax();
        this.member = member;
        this.usersFromCertificates = options.usersFromCertificates();
        this.mounts = mounts;
        this.gate = gate;
        this.clock = options.clock();
        this.memory = options.memory();
        this.longAnswers = longAnswers;
    }

    /** Returns the endpoints for clients: all of them. */
    public HttpSide forClients() {
        return new HttpServer(this::client, clock, memory);
    }

    /** Returns the endpoints for monitoring: metrics and health, without access rules. */
    public HttpSide forMetrics() {
        return new HttpServer(exchange -> whole(exchange, this::monitoringPage), clock, memory);
    }

    /** Returns no endpoints, for gRPC ports when HTTP has its own port. */
    public HttpSide nothing() {
        return new HttpServer(exchange -> whole(exchange, HttpEndpoints::notFound), clock, memory);
    }

    private HttpBody client(HttpExchange exchange) {
        var path = exchange.path();
        var pages = contributed.find(path);
        if (pages != null) {
            // without the headers that allow pages of other origins to read the answer
            return rules.refusesHost(exchange) ? HttpBody.IGNORED : PageBody.of(pages, exchange);
        }
        boolean forGateway = gatewayEnabled && (path.startsWith(PREFIX) || path.startsWith(OLD_PREFIX));
        if (!forGateway) {
            return whole(exchange, request -> {
                if (!rules.answered(request) && !redirected(request)) {
                    page(request);
                }
            });
        }
        if (refusesCertificate(exchange) || rules.answered(exchange) || redirected(exchange)) {
            return HttpBody.IGNORED;
        }
        var current = path.startsWith(OLD_PREFIX) ? PREFIX + path.substring(OLD_PREFIX.length()) : path;
        var served = gateway();
        if (WebSocketBridge.isWanted(exchange.headers())) {
            exchange.becomeWebSocket(request -> served.open(request, current), served.bodyBytesMax());
            return HttpBody.IGNORED;
        }
        return served.open(exchange, current);
    }

    /**
     * The gateway identifies users only by tokens. Refuses a certificate that names a user, because the request would
     * not be made as that user.
     */
    private boolean refusesCertificate(HttpExchange exchange) {
        boolean named = usersFromCertificates
                && member.users().auth().isEnabled()
                && exchange.session().flatMap(CertificateNames::commonName).isPresent();
        if (named) {
            exchange.text(
                    400,
                    "CommonName of client sending a request against gateway will be ignored and not used as expected\n");
        }
        return named;
    }

    private void page(HttpExchange exchange) {
        if (profiles != null && exchange.path().startsWith(Profiles.PREFIX)) {
            get(exchange, profiles::serve);
            return;
        }
        switch (exchange.path()) {
            case "/version" -> get(exchange, pages::version);
            case "/debug/vars" -> get(exchange, pages::variables);
            default -> monitoring(exchange);
        }
    }

    private void monitoringPage(HttpExchange exchange) {
        if (!redirected(exchange)) {
            monitoring(exchange);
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

    /** Redirects requests with a path such as {@code //health} to the clean path. Returns whether it has answered. */
    private static boolean redirected(HttpExchange exchange) {
        var path = exchange.rawPath();
        var clean = clean(path);
        if (clean.equals(path)) {
            return false;
        }
        exchange.redirect(clean);
        return true;
    }

    /** Returns the path without empty segments and dots. */
    static String clean(String path) {
        var segments = new ArrayDeque<String>();
        for (var segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                // Escape backslashes: a browser treats them as slashes, and two of them as the start of a host name.
                segments.add(segment.replace("\\", "%5C"));
            }
        }
        var clean = "/" + String.join("/", segments);
        return path.endsWith("/") && !segments.isEmpty() ? clean + "/" : clean;
    }

    private static void notFound(HttpExchange exchange) {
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
        return new WholeBody(
                BODY_BYTES_MAX, body -> serve.accept(exchange), refusal -> exchange.text(413, refusal + "\n"));
    }

    private synchronized Gateway gateway() {
        var made = gateway;
        if (made == null) {
            made = new Gateway(mounts, gate, longAnswers, requestBytesMax);
            gateway = made;
        }
        return made;
    }
}
