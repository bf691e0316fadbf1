// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A server that can be measured.
 *
 * @param name the name in tables
 * @param program the program that starts it
 * @param extraArguments arguments after those that all servers get
 */
public record ServerKind(String name, Path program, List<String> extraArguments) {

    public static final String KVORUM = "Kvorum";
    public static final String ETCD = "etcd";
    public static final String QUOTA = "--quota-backend-bytes";

    /** More than the loads with small values write, so that no alarm ends a run. */
    private static final String QUOTA_BYTES = Long.toString(8L << 30);

    public ServerKind {
        extraArguments = List.copyOf(extraArguments);
    }

    boolean isEtcd() {
        return name.equals(ETCD);
    }

    /** Returns the same server with these arguments before its own. */
    public ServerKind with(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(extraArguments);
        return new ServerKind(name, program, all);
    }

    /** Returns the command line of one member of a cluster with these seats. */
    List<String> command(Path dataDirectory, Seat seat, List<Seat> seats) {
        List<String> command = new ArrayList<>(seat.launcher());
        command.add(program.toString());
        command.addAll(identity(dataDirectory, seat, seats));
        command.addAll(List.of("--listen-client-urls", seat.clientUrl(), "--advertise-client-urls", seat.clientUrl()));
        command.addAll(List.of("--listen-peer-urls", seat.peerUrl()));
        if (!extraArguments.contains(QUOTA)) {
            command.addAll(List.of(QUOTA, QUOTA_BYTES));
        }
        command.addAll(extraArguments);
        return command;
    }

    /** Returns the arguments that say who a member is. */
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
