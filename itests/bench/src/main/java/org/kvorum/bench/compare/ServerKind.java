// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A server that can be measured.
 *
 * @param name the name in tables
 * @param program the program that starts it
 * @param extraArguments arguments after those that all servers get
 * @param variables are added to its environment
 */
public record ServerKind(String name, Path program, List<String> extraArguments, Map<String, String> variables) {

    /** The name of Kvorum. */
    public static final String KVORUM = "Kvorum";

    /** The name of etcd. */
    public static final String ETCD = "etcd";

    /** The flag for the quota. */
    public static final String QUOTA = "--quota-backend-bytes";

    /** More than the loads with small values write, so that no alarm ends a run. */
    private static final String QUOTA_BYTES = Long.toString(8L << 30);

    public ServerKind {
        extraArguments = List.copyOf(extraArguments);
        variables = Map.copyOf(variables);
    }

    public ServerKind(String name, Path program, List<String> extraArguments) {
        this(name, program, extraArguments, Map.of());
    }

    /** Returns the same server with these variables in its environment. */
    public ServerKind withVariables(Map<String, String> others) {
        return new ServerKind(name, program, extraArguments, others);
    }

    /** Returns the same server with these arguments before its own. */
    public ServerKind with(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(extraArguments);
        return new ServerKind(name, program, all, variables);
    }

    /** Returns the same server with a storage engine, which becomes a part of its name. */
    public ServerKind withEngine(String engine) {
        return new ServerKind(name + "-" + engine, program, extraArguments, variables)
                .with(List.of("--storage-engine", engine));
    }

    /** Returns the command line of one member of a cluster with these seats. */
    List<String> command(Path dataDirectory, Seat seat, List<Seat> seats) {
        List<String> command = new ArrayList<>(seat.launcher());
        command.add(program.toString());
        command.addAll(identity(dataDirectory, seat, seats));
        command.addAll(List.of("--listen-client-urls", seat.clientUrl(), "--advertise-client-urls", seat.clientUrl()));
        command.addAll(List.of("--listen-peer-urls", PeerDelay.behindRelay(seat)));
        if (!extraArguments.contains(QUOTA)) {
            command.addAll(List.of(QUOTA, QUOTA_BYTES));
        }
        command.addAll(extraArguments);
        return command;
    }

    /** Returns the arguments that say who a member is, for its start and for a restore. */
    static List<String> identity(Path dataDirectory, Seat seat, List<Seat> seats) {
        return List.of(
                "--name",
                seat.name(),
                "--data-dir",
                dataDirectory.toString(),
                "--initial-advertise-peer-urls",
                seat.peerUrl(),
                "--initial-cluster",
                seats.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(",")));
    }
}
