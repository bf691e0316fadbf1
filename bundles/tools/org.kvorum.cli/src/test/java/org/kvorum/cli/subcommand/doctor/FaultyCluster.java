// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.itests.support.Internals;

/** The members m1, m2 and m3, each on a {@link FaultyHost} and behind a {@link FaultProxy}. */
final class FaultyCluster implements AutoCloseable {
    final Path directory;

    /** Where the doctor begins. */
    final List<String> endpoints = new ArrayList<>();

    private final List<Member> members = new ArrayList<>();
    private final List<KvorumServer> launched = new ArrayList<>();
    private volatile boolean closed;

    final class Member {
        final FaultyHost.Faults host = new FaultyHost.Faults();
        private volatile int peerPort;
        private volatile Function<String, Link> links = from -> Link.OPEN;
        private final FaultProxy proxy = new FaultProxy(
                FaultProxy.loopback(0),
                0,
                connection -> connection.start(() -> Link.forward(connection, peerPort, from -> links.apply(from))));

        @SuppressWarnings("NullAway.Init")
        volatile KvorumServer server;

        private Member() throws IOException {}

        /** Starts it again with a changed flag. */
        void restart(String flag, String value) {
            server.close();
            launch(server.config().flag(flag, value));
        }

        void start() {
            launch(server.config());
        }

        private void launch(KvorumConfig config) {
            server = host.launch(() -> KvorumServer.launch(config.peerUrls("http://127.0.0.1:0")));
            launched.add(server);
            peerPort = URI.create(server.config().flags().getOrDefault("listen-peer-urls", ""))
                    .getPort();
        }

        String id() {
            return Long.toHexString(server.memberId());
        }

        String peerUrl() {
            return proxy.url();
        }

        String url() {
            return server.config().flags().getOrDefault("listen-client-urls", "");
        }
    }

    FaultyCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts the members with flags and their values. */
    void start(List<String> flags) throws IOException {
        for (int i = 0; i < 3; i++) {
            members.add(new Member());
        }
        var initial = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> "m" + number + "=" + m(number).proxy.url())
                .collect(Collectors.joining(","));
        for (int number = 1; number <= 3; number++) {
            var config = KvorumConfig.in(directory.resolve("m" + number))
                    .name("m" + number)
                    .startTimeout(Duration.ofMinutes(2))
                    .initialCluster(initial)
                    .flag("initial-advertise-peer-urls", m(number).proxy.url());
            for (int i = 0; i < flags.size(); i += 2) {
                config = config.flag(flags.get(i), flags.get(i + 1).replace("DIR", directory.toString()));
            }
            m(number).launch(config);
        }
        members.forEach(member -> member.server.awaitReady());
        endpoints.add(m(1).url());
    }

    Member m(int number) {
        return members.get(number - 1);
    }

    /** Sets the state of the connections for which the test, with the numbers of client and server, is true. */
    void links(Link state, BiPredicate<Integer, Integer> affected) {
        var ids = members.stream().map(Member::id).toList();
        for (int number = 1; number <= 3; number++) {
            int to = number;
            m(to).links = from -> affected.test(ids.indexOf(from) + 1, to) ? state : Link.OPEN;
        }
    }

    /** Removes the faults of the hosts and of the network. */
    void heal() {
        for (var member : members) {
            member.host.clear();
            member.links = from -> Link.OPEN;
        }
    }

    /** Runs a command at all members until its output has a text, and returns the output. */
    String ctl(String text, String... words) {
        var ctl = new Ctl(members.stream().map(Member::url).toArray(String[]::new));
        ctl.runUntil(text, words);
        return ctl.output();
    }

    /** Writes a batch of keys through m1 again and again, until the cluster is closed. */
    void write(int batch) {
        var member = Internals.call(KvorumMember.class, m(1).server, "member");
        var writer = new Thread(() -> {
            while (!closed) {
                var puts = IntStream.range(0, batch)
                        .mapToObj(key -> member.propose(
                                new PutRequest(Bytes.utf8("/load/" + key), Bytes.utf8("value"), 0, false, false, false),
                                Caller.process()))
                        .toArray(CompletableFuture<?>[]::new);
                // Writes may fail during a fault.
                CompletableFuture.allOf(puts)
                        .handleAsync(
                                (done, failure) -> true, CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS))
                        .join();
            }
        });
        writer.setDaemon(true);
        writer.start();
    }

    /** Runs the doctor, and returns its findings other than notes, as {@code topic where: problem advice}. */
    List<String> findings() {
        var ctl = new Ctl(endpoints.toArray(String[]::new));
        int code = ctl.run("", "doctor", "-w", "json");
        var findings = new ArrayList<String>();
        for (var element :
                JsonParser.parseString(ctl.output()).getAsJsonObject().getAsJsonArray("findings")) {
            var finding = element.getAsJsonObject();
            if (!finding.get("severity").getAsString().equals("note")) {
                findings.add("%s %s: %s %s"
                        .formatted(
                                finding.get("topic").getAsString(),
                                finding.get("where").getAsString(),
                                finding.get("problem").getAsString(),
                                finding.get("advice").getAsString()));
            }
        }
        if (findings.isEmpty() != (code == 0)) {
            throw new AssertionError("exit code " + code + " with " + ctl.output());
        }
        return findings;
    }

    /** Starts a member of another cluster, and returns its client URL. */
    String foreignMember() {
        var server =
                KvorumServer.start(KvorumConfig.in(directory.resolve("other")).startTimeout(Duration.ofMinutes(2)));
        launched.add(server);
        return server.clientEndpoint().toString();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        heal();
        launched.forEach(KvorumServer::kill);
        for (var member : members) {
            member.proxy.close();
        }
    }
}
