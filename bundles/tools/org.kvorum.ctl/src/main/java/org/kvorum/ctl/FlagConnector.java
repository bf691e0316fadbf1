// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.Connections;
import org.kvorum.cli.Connector;
import org.kvorum.cli.NetworkConnections;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Values;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.tls.TlsFiles;

/** Opens connections as the global flags say. */
record FlagConnector(CommandHost host, StandardStreams streams) implements Connector {
    @Override
    public Connections connect(Values flags) {
        Credentials credentials = credentials(flags);
        ConnectionOptions options = options(flags);
        try {
            return new NetworkConnections(
                    endpoints(flags),
                    options,
                    credentials,
                    flags.duration("command-timeout"),
                    new StartupWait(Path.of("/proc/self")));
        } catch (IOException | IllegalArgumentException wrong) {
            throw CommandFailure.badArguments("invalid certificate or key: " + wrong.getMessage());
        }
    }

    /** Asks for a missing password at the terminal. */
    private Credentials credentials(Values flags) {
        String token = flags.text("auth-jwt-token");
        String user = flags.text("user");
        if (!token.isEmpty() || user.isEmpty()) {
            return new Credentials("", "", token);
        }
        Credentials given = Credentials.of(user, flags.text("password"));
        if (!given.password().isEmpty() || user.contains(":")) {
            return given;
        }
        String password = host.askPassword("Password: ")
                .orElseThrow(() -> new CommandFailure(
                        CommandFailure.ERROR,
                        "cannot read the password from standard input: use --password, or --user NAME:PASSWORD"));
        return new Credentials(user, password, "");
    }

    private static ConnectionOptions options(Values flags) {
        var files = new TlsFiles(file(flags, "cert"), file(flags, "key"), file(flags, "cacert"), "");
        if (flags.text("cert").isEmpty() != flags.text("key").isEmpty()) {
            throw CommandFailure.badArguments("--cert and --key must be used together");
        }
        String serverName = flags.is("insecure-discovery") ? "" : flags.text("discovery-srv");
        boolean acceptsAll = flags.is("insecure-skip-tls-verify");
        boolean named = !files.isAnonymous() || !files.authorities().isEmpty() || !serverName.isEmpty();
        long bytesMax = flags.number("max-recv-bytes");
        return new ConnectionOptions(
                ConnectionOptions.tls(files, serverName, acceptsAll),
                named || acceptsAll || !flags.is("insecure-transport"),
                time(flags, "dial-timeout"),
                time(flags, "keepalive-time"),
                time(flags, "keepalive-timeout"),
                false,
                bytesMax > 0 ? (int) Math.min(bytesMax, Integer.MAX_VALUE) : Integer.MAX_VALUE);
    }

    private static Duration time(Values flags, String flag) {
        return flags.duration(flag).isNegative() ? Duration.ZERO : flags.duration(flag);
    }

    private static String file(Values flags, String flag) {
        String name = flags.text(flag);
        if (name.isEmpty() && flags.isGiven(flag)) {
            throw CommandFailure.badArguments("--" + flag + " is empty");
        }
        var file = new File(name);
        if (!name.isEmpty() && !file.canRead()) {
            throw CommandFailure.badArguments(
                    "cannot read " + name + ": " + (file.exists() ? "permission denied" : "no such file or directory"));
        }
        return name;
    }

    private List<String> endpoints(Values flags) {
        String domain = flags.text("discovery-srv");
        if (!domain.isEmpty()) {
            try {
                return NameServer.ofSystem()
                        .clientEndpoints(
                                domain, flags.text("discovery-srv-name"), flags.is("insecure-discovery"), this::ignored)
                        .stream()
                        .map(NameServer.ClientEndpoint::url)
                        .toList();
            } catch (IOException none) {
                throw new CommandFailure(CommandFailure.ERROR, String.valueOf(none.getMessage()));
            }
        }
        List<String> given = flags.list("endpoints").stream().map(String::strip).toList();
        if (given.isEmpty()) {
            throw new CommandFailure(CommandFailure.BAD_CONNECTION, "--endpoints is empty");
        }
        return given;
    }

    private void ignored(String url) {
        try {
            streams.errors().write(("ignored " + url + ", which does not use TLS\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new CommandFailure(CommandFailure.IO, "cannot write: " + failure.getMessage());
        }
    }
}
