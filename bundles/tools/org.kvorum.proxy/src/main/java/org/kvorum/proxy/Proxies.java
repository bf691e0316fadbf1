// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.sockets.NetworkDefaults;
import org.kvorum.text.GoDuration;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code kvorum gateway} and {@code kvorum grpc-proxy}. */
@Command(
        name = "kvorum",
        subcommands = {Proxies.Gateway.class, Proxies.GrpcProxy.class})
public final class Proxies {
    private Proxies() {}

    /** {@code kvorum gateway}. */
    @Command(
            name = "gateway",
            description = "Forwards TCP connections of clients to the members of a cluster.",
            subcommands = org.kvorum.proxy.gateway.GatewayCommand.class)
    static final class Gateway {}

    /** {@code kvorum grpc-proxy}. */
    @Command(
            name = "grpc-proxy",
            description = "Forwards calls of clients to a cluster, and spares it work.",
            subcommands = org.kvorum.proxy.grpc.GrpcProxyCommand.class)
    static final class GrpcProxy {}

    /**
     * Runs until the process is stopped.
     *
     * @param words the words after the executable's name
     */
    public static void main(String[] words) {
        NetworkDefaults.apply();
        var program = commandLine(new Proxies()).setExecutionExceptionHandler((failure, command, parsed) -> {
            LoggerFactory.getLogger(Proxies.class)
                    .atError()
                    .addKeyValue("error", failure.getMessage())
                    .log("failed to start");
            return 1;
        });
        System.exit(program.execute(withCommandFirst(words)));
    }

    /** Returns the parser of a command, which reads durations in Go's notation. */
    public static CommandLine commandLine(Object command) {
        return new CommandLine(command).registerConverter(Duration.class, GoDuration::parse);
    }

    /** Moves {@code start} before its flags. Like etcd, this executable accepts both orders. */
    static String[] withCommandFirst(String... words) {
        var ordered = new ArrayList<>(List.of(words));
        int start = ordered.indexOf("start");
        if (start > 1) {
            ordered.add(1, ordered.remove(start));
        }
        return ordered.toArray(String[]::new);
    }
}
