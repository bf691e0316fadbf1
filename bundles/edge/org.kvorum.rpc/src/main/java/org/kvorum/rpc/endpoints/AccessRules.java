// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.endpoints;

import io.netty.util.NetUtil;
import java.util.List;
import java.util.Objects;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.text.HostPort;
import org.kvorum.text.Json;

/**
 * Checks the origin and the host of requests. An asterisk, or an empty list of hosts, allows all.
 *
 * @param origins the other origins whose pages may send requests
 * @param hosts the hosts that requests may name
 */
record AccessRules(List<String> origins, List<String> hosts) {
    /** Responds to requests that are rejected, and {@code OPTIONS} requests. Returns whether it has responded. */
    boolean answered(HttpExchange exchange) {
        if (refusesHost(exchange)) {
            return true;
        }
        var origin = Objects.requireNonNullElse(exchange.requestHeader("Origin"), "");
        if (origins.contains("*")) {
            allow(exchange, "*");
        } else if (names(origin)) {
            allow(exchange, origin);
        } else if (!origin.isEmpty() && (!isOwn(exchange, origin) || mayBeRebound(exchange, origin))) {
            // Leaving out the headers would hide only the response, and not even that of a WebSocket.
            exchange.text(403, "A web page may send requests only if --cors lists its origin, with the port.\n");
            return true;
        }
        if (exchange.method().equals("OPTIONS")) {
            exchange.empty(200);
            return true;
        }
        return false;
    }

    /** The flag needs a port, but a browser omits the default one. */
    private boolean names(String origin) {
        return origins.contains(origin) || origins.contains(origin + (origin.startsWith("https:") ? ":443" : ":80"));
    }

    /** Behind a proxy that replaces the host, only the browser knows. A page cannot set that header. */
    private static boolean isOwn(HttpExchange exchange, String origin) {
        var site = exchange.requestHeader("Sec-Fetch-Site");
        return site == null ? origin.endsWith("://" + exchange.host()) : site.equals("same-origin");
    }

    /**
     * Any site can point its own name at the member (DNS rebinding), but it has no certificate for it. The client's
     * address proves nothing: to a container, even a browser on the same machine is remote.
     */
    private boolean mayBeRebound(HttpExchange exchange, String origin) {
        var host = HostPort.hostOf(exchange.host());
        boolean trusted = host.equals("localhost")
                || host.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host)
                || hosts.contains(host);
        // A browser sends that header only over TLS, which may end at a proxy.
        if (trusted || exchange.session().isPresent() || exchange.requestHeader("Sec-Fetch-Site") != null) {
            return false;
        }
        // WebSocket libraries send an origin too. For a WebSocket, a page can neither set the user agent nor leave TLS.
        var agent = Objects.requireNonNullElse(exchange.requestHeader("User-Agent"), "");
        return !exchange.wantsWebSocket() || (agent.startsWith("Mozilla/") && !origin.startsWith("https:"));
    }

    /** Responds to a request that names an unknown host. Returns whether it has responded. */
    boolean refusesHost(HttpExchange exchange) {
        var host = HostPort.hostOf(exchange.host());
        if (!hosts.isEmpty()
                && !hosts.contains("*")
                && !hosts.contains(host)
                && exchange.session().isEmpty()) {
            exchange.text(421, """

                    The Host header of this request contains a host name that is not allowed.

                    Either use TLS, which allows every host name, or add the host name to the whitelist:
                      etcd --host-whitelist HOST
                    This check prevents DNS rebinding attacks (CVE-2018-5702).
                    """.replace("HOST", Json.encode(host)));
            return true;
        }
        return false;
    }

    /**
     * Responds to a request that a page of another site has sent with the certificate of its browser, unless that
     * origin is named; an asterisk does not count. Returns whether it has responded.
     */
    boolean refusesOtherSite(HttpExchange exchange) {
        var origin = Objects.requireNonNullElse(exchange.requestHeader("Origin"), "");
        var site = exchange.requestHeader("Sec-Fetch-Site");
        // Not every browser sends that header for a WebSocket.
        boolean foreign = site == null
                ? exchange.wantsWebSocket() && !origin.isEmpty() && !origin.endsWith("://" + exchange.host())
                : site.equals("cross-site") || site.equals("same-site");
        boolean refused =
                foreign && !names(origin) && exchange.certificateName().isPresent();
        if (refused) {
            exchange.text(
                    403,
                    "Cross-origin requests may use the browser's client certificate only if --cors lists their"
                            + " origin.\n");
        }
        return refused;
    }

    private static void allow(HttpExchange exchange, String origin) {
        exchange.header("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
        exchange.header("Access-Control-Allow-Origin", origin);
        exchange.header("Access-Control-Allow-Headers", "accept, content-type, authorization");
    }
}
