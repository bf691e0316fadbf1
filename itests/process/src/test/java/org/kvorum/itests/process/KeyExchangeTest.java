// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.tls.TestCertificates;

/** Checks the table of key exchanges in docs/reference/tls.md, by the first messages of TLS 1.3 handshakes. */
@Timeout(300)
@Tag("full")
final class KeyExchangeTest {
    private static final int X25519 = 0x001d, X25519MLKEM768 = 0x11ec;
    private static final int SIGNATURES = 13, GROUPS = 10, VERSIONS = 43, KEY_SHARE = 51;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final int[] ports = FreePorts.of(3);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"auto, false, true", "auto, true, false", "boringssl, true, true", "jdk, false, false"})
    void onlyBoringSslIsPostQuantum(String provider, boolean certificates, boolean hybrid) throws Exception {
        try (var member =
                member(certificates, "--tls-provider=" + provider, "--initial-cluster=default=" + url(ports[2]))) {
            member.start();
            int expected = hybrid ? X25519MLKEM768 : X25519;
            // All stay open: after a failed handshake, the next one from this address could fall back to the JDK.
            try (var client = new Socket(LOOPBACK, ports[0]);
                    var metrics = new Socket(LOOPBACK, ports[1]);
                    var peer = new Socket(LOOPBACK, ports[2])) {
                assertThat(negotiated(client)).as("client port").isEqualTo(expected);
                assertThat(negotiated(metrics)).as("metrics port").isEqualTo(expected);
                assertThat(negotiated(peer)).as("peer port").isEqualTo(X25519);
            }
        }
    }

    @Test
    void aMemberOffersItsPeersOnlyClassicalGroups() throws Exception {
        try (var peer = new ServerSocket(0, 0, LOOPBACK);
                var member = member(
                        false, "--initial-cluster=default=" + url(ports[2]) + ",b=" + url(peer.getLocalPort()))) {
            peer.setSoTimeout(240_000);
            member.spawn();
            try (var connection = peer.accept()) {
                var hello = hello(connection);
                field(hello, hello.getShort()); // cipher suites
                field(hello, hello.get()); // compression methods
                var list = extension(hello, GROUPS).position(2);
                var offered = new ArrayList<Integer>();
                while (list.hasRemaining()) {
                    offered.add((int) list.getShort());
                }
                assertThat(offered).startsWith(X25519).doesNotContain(X25519MLKEM768);
            }
        }
    }

    private MemberProcess member(boolean clientCertificates, String... more) {
        var authority = TestCertificates.authority(directory, "ca");
        var own = authority.issue("member", "127.0.0.1");
        var flags = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url(ports[0]),
                "--advertise-client-urls=" + url(ports[0]),
                "--listen-metrics-urls=" + url(ports[1]),
                "--listen-peer-urls=" + url(ports[2]),
                "--initial-advertise-peer-urls=" + url(ports[2]),
                "--cert-file=" + own.certificateFile(),
                "--key-file=" + own.keyFile(),
                "--peer-cert-file=" + own.certificateFile(),
                "--peer-key-file=" + own.keyFile(),
                "--peer-trusted-ca-file=" + authority.file()));
        flags.addAll(List.of(more));
        if (clientCertificates) {
            flags.addAll(List.of("--client-cert-auth", "--trusted-ca-file=" + authority.file()));
        }
        return new MemberProcess(directory, flags);
    }

    private static String url(int port) {
        return "https://127.0.0.1:" + port;
    }

    /** Offers both groups, as Go does, and returns the one that the server selects. */
    private static int negotiated(Socket socket) throws IOException {
        // Valid public keys: the base point of the curve, and a polynomial with zero coefficients.
        var curve = "09" + "00".repeat(31);
        var shares = entry(X25519MLKEM768, "00".repeat(1184) + curve) + entry(X25519, curve);
        var extensions = entry(VERSIONS, "020304")
                + entry(SIGNATURES, sized("0403"))
                + entry(GROUPS, sized("%04x%04x".formatted(X25519MLKEM768, X25519)))
                + entry(KEY_SHARE, sized(shares));
        var body = "0303" + "00".repeat(32) + "00" + sized("1301") + "0100" + sized(extensions);
        socket.setSoTimeout(120_000);
        socket.getOutputStream().write(HexFormat.of().parseHex("160301" + sized("0100" + sized(body))));
        var hello = hello(socket);
        field(hello, 3); // cipher suite and compression method
        return extension(hello, KEY_SHARE).getShort();
    }

    private static String entry(int type, String hex) {
        return "%04x".formatted(type) + sized(hex);
    }

    private static String sized(String hex) {
        return "%04x".formatted(hex.length() / 2) + hex;
    }

    /** Reads a ClientHello or a ServerHello, and returns what follows its session id. */
    private static ByteBuffer hello(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        assertThat(in.readNBytes(3)).as("a handshake record").startsWith(0x16);
        var hello = ByteBuffer.wrap(in.readNBytes(in.readUnsignedShort()));
        field(hello, 4 + 2 + 32); // header, version and random
        field(hello, hello.get());
        return hello;
    }

    private static ByteBuffer extension(ByteBuffer hello, int type) {
        var all = field(hello, hello.getShort());
        while (all.getShort() != type) {
            field(all, all.getShort());
        }
        return field(all, all.getShort());
    }

    /** Consumes the next bytes, and returns them. */
    private static ByteBuffer field(ByteBuffer from, int length) {
        var field = from.slice(from.position(), length);
        from.position(from.position() + length);
        return field;
    }
}
