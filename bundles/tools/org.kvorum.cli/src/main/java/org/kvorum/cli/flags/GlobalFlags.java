// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import java.util.List;

/** The flags that every command takes. */
public final class GlobalFlags {
    private static final Flag WRITE_OUT = Flag.text(
                    "write-out", "simple", "output format: simple, json, table, fields or protobuf")
            .taking("FORMAT")
            .or('w');
    private static final Flag HEX = Flag.flag("hex", "print keys, values and IDs in hexadecimal");
    private static final Flag COMMAND_TIMEOUT =
            Flag.of("command-timeout", Kind.DURATION, "5s", "deadline of a request; not for streams");

    private GlobalFlags() {}

    /** Returns the flags of a shell, which has no connections to choose. */
    public static List<Flag> ofShell() {
        return List.of(WRITE_OUT, HEX, COMMAND_TIMEOUT);
    }

    /** Returns the flags of the executable, sorted by topic. */
    public static List<Flag> ofExecutable() {
        return List.of(
                Flag.of("endpoints", Kind.LIST, "127.0.0.1:2379", "server endpoints, HOST:PORT or URL"),
                WRITE_OUT,
                HEX,
                COMMAND_TIMEOUT,
                Flag.of("dial-timeout", Kind.DURATION, "2s", "timeout for establishing a connection"),
                Flag.text("user", "", "user name; prompts for the password unless this flag or --password contains it")
                        .taking("NAME[:PASSWORD]"),
                Flag.text("password", "", "password of --user"),
                Flag.text("auth-jwt-token", "", "JSON Web Token, instead of --user and --password")
                        .taking("TOKEN"),
                Flag.text("cacert", "", "CA certificates that verify the server's certificate")
                        .taking("FILE"),
                Flag.text("cert", "", "TLS client certificate").taking("FILE"),
                Flag.text("key", "", "private key of --cert").taking("FILE"),
                Flag.of(
                        "insecure-transport",
                        Kind.SWITCH,
                        "true",
                        "connect without TLS unless a flag or URL requires it"),
                Flag.flag("insecure-skip-tls-verify", "skip verification of the server's certificate; only for tests"),
                Flag.text("discovery-srv", "", "discover the endpoints from the DNS SRV records of this domain")
                        .taking("DOMAIN")
                        .or('d'),
                Flag.text("discovery-srv-name", "", "suffix of the SRV service name"),
                Flag.of("insecure-discovery", Kind.SWITCH, "true", "accept SRV records of servers without TLS"),
                Flag.of("keepalive-time", Kind.DURATION, "2s", "interval of keepalive pings on an idle connection"),
                Flag.of("keepalive-timeout", Kind.DURATION, "6s", "timeout for the response to a keepalive ping"),
                Flag.number("max-request-bytes", 0, "maximum request size in bytes (0: 2 MiB)"),
                Flag.number("max-recv-bytes", 0, "maximum response size in bytes (0: 2 GiB)"),
                Flag.flag("debug", "accepted for compatibility; has no effect"));
    }
}
