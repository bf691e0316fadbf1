// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.env.Environment;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;
import org.kvorum.cli.MemberHost;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.help.CommandTree;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.proxy.gateway.GatewayCommand;
import org.kvorum.proxy.grpc.GrpcProxyCommand;
import org.kvorum.sockets.NetworkDefaults;

/** The entry point of {@code kvorum gateway} and {@code kvorum grpc-proxy}. */
public final class Proxies {
    private Proxies() {}

    private static Subcommand make(String name) {
        return name.equals("gateway")
                ? Subcommand.family(
                        Manual.of(name, "", "A TCP proxy that forwards client connections to the members of a cluster"),
                        GatewayCommand.command())
                : Subcommand.family(
                        Manual.of(
                                name,
                                "",
                                "A gRPC proxy that forwards client requests to a cluster and reduces its load"),
                        GrpcProxyCommand.command());
    }

    /**
     * Runs until the process is stopped.
     *
     * @param words the words after the executable's name
     */
    public static void main(String[] words) {
        NetworkDefaults.apply();
        var sections = List.of(new CommandTree.Section("Proxies", List.of("gateway", "grpc-proxy")));
        var tree = new CommandTree("Proxies for a cluster.", List.of(), sections, Proxies::make, Map.of());
        var execution = new Execution(
                flags -> {
                    throw new IllegalStateException("a proxy opens its own connections");
                },
                new StandardStreams(
                        InputStream.nullInputStream(),
                        new FileOutputStream(FileDescriptor.out),
                        new FileOutputStream(FileDescriptor.err)),
                new MemberHost(ClassPathServices.load(Environment.class), prompt -> Optional.empty(), 0, reply -> {}),
                new Stop());
        System.exit(Commands.of("kvorum", tree, List.of()).run(List.of(withCommandFirst(words)), execution));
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
