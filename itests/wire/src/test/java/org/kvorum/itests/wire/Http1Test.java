// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Sends the raw requests of {@code http1.txt} to a member, and to etcd as the control. */
class Http1Test {
    private static final String BEFORE = "GET /version HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String AFTER = "GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}) ");
    private static final Pattern REPETITION = Pattern.compile("<(\\d+) ([^>]*)>");

    private record Row(String name, String request, String ours, String etcd) {}

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(Path.of("http1.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> {
                    var cells = line.split(" *\\| ", -1);
                    var request = REPETITION
                            .matcher(cells[2])
                            .replaceAll(found ->
                                    Matcher.quoteReplacement(found.group(2).repeat(Integer.parseInt(found.group(1)))))
                            .replace("$GET", "GET /version HTTP/1.1~Host: a~")
                            .replace("$POST", "POST /v3/maintenance/status HTTP/1.1~Host: a~")
                            .replace("$CHUNKED", "Transfer-Encoding: chunked~")
                            .replace("~", "\r\n")
                            .translateEscapes();
                    var answers = cells[1].split(", etcd ", -1);
                    return new Row(cells[0], request, answers[0], answers[answers.length - 1]);
                })
                .toList();
    }

    /** Returns the status of each response up to the end of the connection. */
    private static String answers(int port, String requests) throws IOException {
        var received = new ByteArrayOutputStream();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            try {
                socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
            } catch (SocketException e) {
                // The server has refused the request before its end.
            }
            try {
                socket.getInputStream().transferTo(received);
            } catch (SocketException e) {
                // The server has closed the connection without reading everything.
            }
        }
        return STATUS.matcher(received.toString(StandardCharsets.ISO_8859_1))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    /** The first request is valid, because etcd reads it with another parser, to choose between HTTP and gRPC. */
    private static void compare(int port, Function<Row, String> expected) throws IOException {
        var differences = new ArrayList<String>();
        for (var row : rows()) {
            var found = answers(port, BEFORE + row.request() + AFTER).replaceFirst("^200 ?", "");
            if (!found.equals(expected.apply(row))) {
                differences.add(row.name() + ": " + found + " instead of " + expected.apply(row) + "\n");
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void aMemberAnswersAsInTheTable(@TempDir Path directory) throws IOException {
        int peers = FreePorts.of(1)[0];
        try (var server = KvorumServer.start(KvorumConfig.in(directory).peerUrls("http://127.0.0.1:" + peers))) {
            compare(server.clientEndpoint().getPort(), Row::ours);
            for (var row : rows()) {
                // The peer port has other paths, but refuses the same heads.
                if (row.name().startsWith("head:") && row.ours().matches("[45]..")) {
                    assertThat(answers(peers, row.request())).as(row.name()).isEqualTo(row.ours());
                }
            }
        }
    }

    @Test
    @Needs(Program.ETCD)
    void etcdAnswersAsInTheTable(@TempDir Path directory) throws Exception {
        var ports = FreePorts.of(2);
        var clients = "http://127.0.0.1:" + ports[0];
        var etcd = new ProcessBuilder(
                        Program.ETCD.path().toString(),
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=http://127.0.0.1:" + ports[1])
                .start();
        try (var log = etcd.errorReader(StandardCharsets.UTF_8)) {
            assertThat(log.lines().anyMatch(line -> line.contains("serving client traffic")))
                    .isTrue();
            compare(ports[0], Row::etcd);
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }
}
