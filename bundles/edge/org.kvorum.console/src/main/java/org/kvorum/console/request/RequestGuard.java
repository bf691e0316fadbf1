// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;

/** The checks that protect the console, and the headers that every response has. */
public final class RequestGuard {
    /** Nothing is loaded from other hosts, and no other page can show the console in a frame. */
    private static final String POLICY = "default-src 'none'; script-src 'self' HASH; style-src 'self';"
            + " connect-src 'self'; img-src 'self' data:; font-src 'self'; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'";

    /** The headers that reverse proxies add. A proxy on this machine would make all browsers look local. */
    private static final List<String> PROXY_HEADERS = List.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");

    private static final String OWN_HEADER = "Kvorum-Console";

    private RequestGuard() {}

    /** Returns the reason to reject a request, or {@code null}. */
    public static @Nullable WebResponse refusal(WebRequest request, MemberSettings settings, List<MemberInfo> members) {
        // A page of another site can send a POST, but it cannot add a header to it.
        if (!request.method().equals("GET") && request.header(OWN_HEADER).isEmpty()) {
            return WebResponse.text(403, "The request is missing the header " + OWN_HEADER + ".\n");
        }
        if (settings.get(Setting.CONSOLE_WEB)) {
            return null;
        }
        boolean proxied =
                PROXY_HEADERS.stream().anyMatch(name -> request.header(name).isPresent());
        if (proxied || !request.isLocal()) {
            return WebResponse.text(403, """
                    The console accepts only connections from the member's own host.

                    Either forward the port, for example with
                      ssh -L 2379:localhost:2379 HOST
                    or start the member with --console-web, which allows remote access.
                    """);
        }
        var host = hostOf(request.header("Host").orElse("localhost"));
        boolean known = host.equals("localhost")
                || host.endsWith(".localhost")
                || host.startsWith("[")
                || host.matches("[0-9.]+")
                || members.stream()
                        .flatMap(other -> other.clientUrls().stream())
                        .anyMatch(url -> url.contains("://" + host + ":") || url.endsWith("://" + host));
        // A page of another site can give its own host name the address of this machine (DNS rebinding).
        return known
                ? null
                : WebResponse.text(
                        421, "\"" + host + "\" is not a host name of this member; use localhost, or --console-web\n");
    }

    private static String hostOf(String header) {
        int colon = header.lastIndexOf(':');
        return colon > header.lastIndexOf(']') ? header.substring(0, colon) : header;
    }

    /** Returns the headers of all responses. */
    public static Map<String, String> headers(String scriptHash) {
        return Map.ofEntries(
                Map.entry("Content-Security-Policy", POLICY.replace("HASH", scriptHash)),
                Map.entry("X-Content-Type-Options", "nosniff"),
                Map.entry("X-Frame-Options", "DENY"),
                Map.entry("Referrer-Policy", "no-referrer"),
                Map.entry("Cross-Origin-Resource-Policy", "same-origin"),
                Map.entry("Cache-Control", "no-cache"));
    }

    static WebResponse json(String body) {
        return new WebResponse(200, "application/json", headers(""), Bytes.utf8(body));
    }
}
