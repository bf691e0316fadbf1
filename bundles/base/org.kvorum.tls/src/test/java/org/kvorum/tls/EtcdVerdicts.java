// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The verdicts of real etcd. It reads its own certificate again for each handshake, so a few processes serve all cases.
 */
final class EtcdVerdicts extends Verdicts {
    /** Each one is dialed several times a second, so the next connection is always there. */
    private static final int ABSENT_PEERS = 12;

    private final Path programs;
    private final List<Process> processes = new ArrayList<>();
    private final Map<Port, Integer> ports = new EnumMap<>(Port.class);
    private final Map<String, Dialed> dialed = new HashMap<>();

    /** The ports of members that do not exist, and the connections that etcd has opened to them. */
    private record Dialed(List<ServerSocket> listeners, BlockingQueue<Socket> connections) {}

    EtcdVerdicts(Path directory, Path programs) throws Exception {
        this(directory, programs, CHAINS.values());
    }

    EtcdVerdicts(Path directory, Path programs, Collection<ChainCases.Chain> chains) throws Exception {
        super(directory, chains);
        this.programs = programs;
    }

    private static int freePort() throws IOException {
        try (var socket = Probe.listen()) {
            return socket.getLocalPort();
        }
    }

    private Process run(String program, List<String> arguments) throws IOException {
        var command = new ArrayList<>(List.of(programs.resolve(program).toString()));
        command.addAll(arguments);
        var log = directory.resolve(processes.size() + ".log").toFile();
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        processes.add(process);
        return process;
    }

    private Process start(int client, int peer, String otherMembers, List<String> flags) throws IOException {
        var arguments = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data" + processes.size()),
                "--log-level=error",
                "--heartbeat-interval=10",
                "--election-timeout=100",
                "--listen-client-urls=https://127.0.0.1:" + client,
                "--advertise-client-urls=https://127.0.0.1:" + client,
                "--listen-peer-urls=https://127.0.0.1:" + peer,
                "--initial-advertise-peer-urls=https://127.0.0.1:" + peer,
                "--initial-cluster=default=https://127.0.0.1:" + peer + otherMembers,
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key,
                "--peer-trusted-ca-file=" + authorities));
        arguments.addAll(flags);
        return run("etcd", arguments);
    }

    private int port(Port port) throws Exception {
        if (!ports.containsKey(port)) {
            var trust = "--trusted-ca-file=" + authorities;
            int client = freePort();
            int peer = freePort();
            var etcd = start(
                    client,
                    peer,
                    "",
                    switch (port) {
                        case CLIENT, PEER -> List.of(trust);
                        case NAMED -> List.of(trust, "--client-cert-allowed-hostname=" + ALLOWED_HOST);
                        case REVOKING -> List.of(trust, "--client-crl-file=" + revocations);
                        case OPEN -> List.of("--cert-file=" + changingCertificate, "--key-file=" + changingKey);
                    });
            ports.put(port, port == Port.PEER ? peer : client);
            while (!isListening(client)) {
                assertThat(etcd.waitFor(20, TimeUnit.MILLISECONDS))
                        .as("etcd has ended")
                        .isFalse();
            }
        }
        return Objects.requireNonNull(ports.get(port));
    }

    private static boolean isListening(int port) throws IOException {
        try {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    @Override
    String call(Port port, Probe probe, String version, String... suites) throws Exception {
        return probe.call(port(port), version, suites);
    }

    @Override
    String dial(String host, Probe probe) throws Exception {
        var peers = dialed.computeIfAbsent(host, missing -> Draft.unchecked(() -> absentPeers(host)));
        var verdict = Probe.CLOSED;
        // etcd closes connections without a verdict, if they have waited for too long.
        for (int i = 0; i < 1000 && verdict.equals(Probe.CLOSED); i++) {
            verdict = probe.respond(peers.connections.take());
        }
        return verdict;
    }

    private Dialed absentPeers(String host) throws IOException {
        var peers = new Dialed(new ArrayList<>(), new LinkedBlockingQueue<>());
        var members = new StringBuilder();
        for (int i = 0; i < ABSENT_PEERS; i++) {
            var listener = Probe.listen();
            peers.listeners.add(listener);
            members.append(",m%d=https://%s:%d".formatted(i, host, listener.getLocalPort()));
            new Thread(() -> accept(listener, peers.connections)).start();
        }
        // A new member first asks the others whether it is known; those connections count too.
        start(
                freePort(),
                freePort(),
                members.toString(),
                List.of("--heartbeat-interval=1000", "--election-timeout=50000"));
        return peers;
    }

    private static void accept(ServerSocket listener, BlockingQueue<Socket> connections) {
        try {
            while (true) {
                connections.add(listener.accept());
            }
        } catch (IOException closed) {
            // the test is over
        }
    }

    @Override
    boolean reload() throws Exception {
        // The first files are valid, so etcd starts with them.
        return port(Port.OPEN) > 0;
    }

    @Override
    boolean trusts(Path file, Probe probe) throws Exception {
        var listener = Probe.listen();
        var etcdctl = run(
                "etcdctl",
                List.of(
                        "--endpoints=https://127.0.0.1:" + listener.getLocalPort(),
                        "--cacert=" + file,
                        "--dial-timeout=2m",
                        "--command-timeout=2m",
                        "get",
                        "a"));
        try (listener) {
            var unused = etcdctl.onExit()
                    .thenRun(() -> Draft.unchecked(() -> {
                        listener.close();
                        return true;
                    }));
            return probe.respond(listener.accept()).equals(Probe.ACCEPTED);
        } catch (SocketException refusedTheFile) {
            return false;
        } finally {
            etcdctl.destroyForcibly().waitFor();
        }
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        for (var peers : dialed.values()) {
            for (var listener : peers.listeners) {
                listener.close();
            }
            for (var connection : peers.connections) {
                connection.close();
            }
        }
    }
}
