// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.nio.file.Path;
import java.util.List;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.config.TlsFlags;
import org.kvorum.http.ServerOptions;
import org.kvorum.http.ServerSecurity;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.ServerErrors;
import org.kvorum.proxy.common.Addresses;
import org.kvorum.text.MemberUrl;
import org.kvorum.tls.TlsFiles;
import org.kvorum.tls.TlsProtocols;
import org.kvorum.tls.TlsProvider;

/** The flags for the side of the clients. */
record ListenOptions(Values flags) {
    static final List<Flag> FLAGS = List.of(
            Flag.text("listen-addr", "127.0.0.1:23790", "address to listen on for clients")
                    .taking("HOST:PORT"),
            Flag.text("metrics-addr", "", "also serve /metrics and /health at this URL")
                    .taking("URL"),
            Flag.text("cert-file", "", "serve TLS with this certificate").taking("FILE"),
            Flag.text("key-file", "", "the private key of the certificate").taking("FILE"),
            Flag.text("trusted-ca-file", "", "require client certificates, verified by these CA certificates")
                    .taking("FILE"),
            Flag.text("client-crl-file", "", "certificate revocation list (CRL) for client certificates")
                    .taking("FILE"),
            Flag.flag("auto-tls", "serve TLS with a generated self-signed certificate"),
            Flag.number("self-signed-cert-validity", 1, "validity of that certificate")
                    .taking("YEARS"),
            Flag.text("data-dir", "default.proxy", "directory of that certificate")
                    .taking("DIRECTORY"),
            Flag.of(
                            "listen-cipher-suites",
                            Kind.LIST,
                            "",
                            "allowed cipher suites, separated by commas; by default those of the JDK")
                    .taking("NAMES"),
            Flag.text("tls-min-version", "TLS1.2", "minimum TLS version").taking("VERSION"),
            Flag.text("tls-max-version", "", "maximum TLS version").taking("VERSION"),
            Flag.number("max-concurrent-streams", 0, "maximum number of concurrent streams on one connection")
                    .taking("COUNT"),
            Flag.number("max-send-bytes", 1_572_864, "maximum request size in bytes")
                    .taking("BYTES"),
            Flag.of(
                    "grpc-keepalive-min-time",
                    Kind.DURATION,
                    "5s",
                    "minimum interval between a client's keepalive pings"),
            Flag.of(
                    "grpc-keepalive-interval",
                    Kind.DURATION,
                    "2h",
                    "interval of keepalive pings to clients (0 disables them)"),
            Flag.of("grpc-keepalive-timeout", Kind.DURATION, "20s", "timeout for the response to a keepalive ping"),
            Flag.flag("enable-pprof", "serve runtime profiling data at /debug/pprof/"));

    /**
     * Returns the settings of the server.
     *
     * @throws IllegalArgumentException if a flag is not valid
     */
    Proxy.Server settings() {
        // Each of these flags alone is a mistake, which the server explains.
        boolean secure = flags.is("auto-tls")
                || !(flags.text("cert-file")
                                + flags.text("key-file")
                                + flags.text("trusted-ca-file")
                                + flags.text("client-crl-file"))
                        .isEmpty();
        var suites = flags.list("listen-cipher-suites").stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        TlsFlags.check(flags.text("tls-min-version"), flags.text("tls-max-version"), suites);
        var security = new ServerSecurity(
                new TlsFiles(
                        flags.text("cert-file"),
                        flags.text("key-file"),
                        flags.text("trusted-ca-file"),
                        flags.text("client-crl-file")),
                false,
                List.of(),
                new TlsProtocols(suites, flags.text("tls-min-version"), flags.text("tls-max-version")),
                TlsProvider.AUTO,
                Path.of(flags.text("data-dir")).resolve("fixtures/client"),
                flags.is("auto-tls") ? flags.number("self-signed-cert-validity") : 0);
        var limits = new GrpcLimits(
                GrpcLimits.withOverhead(flags.number("max-send-bytes")),
                flags.number("max-concurrent-streams"),
                flags.duration("grpc-keepalive-min-time"),
                flags.duration("grpc-keepalive-interval"),
                flags.duration("grpc-keepalive-timeout"));
        return new Proxy.Server(
                MemberUrl.ofListener(
                        (secure ? "https://" : "http://") + Addresses.listening(flags.text("listen-addr"))),
                flags.text("metrics-addr").isEmpty()
                        ? List.of()
                        : List.of(MemberUrl.ofListener(flags.text("metrics-addr"))),
                new ServerOptions(limits, security, false, new ServerErrors("etcdserver: ")),
                flags.is("enable-pprof"));
    }
}
