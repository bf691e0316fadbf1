// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.client.dns.NameServer;

/**
 * The response of a DNS server. After the kind of the query, the input has the response code, the number of records,
 * and the records. The rest of the response matches the query, because the client would wait for another one. The
 * search is slow: after some malformed names, the JDK waits for three seconds.
 */
final class DnsTarget implements FuzzTarget {
    private static final int PACKET_BYTES_MAX = 8192;

    @Override
    public void run(byte[] input) throws IOException, InterruptedException {
        var in = new FuzzInput(input);
        boolean services = in.u8() % 2 == 0;
        int code = in.u8() % 16;
        int count = in.u8();
        var records = in.take(PACKET_BYTES_MAX / 2);
        var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var names = NameServer.at("127.0.0.1:" + socket.getLocalPort());
        var server = new Thread(() -> serve(socket, code, count, records), "dns");
        server.start();
        try (socket) {
            var unused = services ? names.clientEndpoints("a.test", "", true, url -> {}) : names.addresses("a.test");
        } catch (IOException e) {
            // the documented refusal
        }
        server.join();
    }

    private static void serve(DatagramSocket socket, int code, int count, byte[] records) {
        var packet = new DatagramPacket(new byte[PACKET_BYTES_MAX], 0);
        try {
            while (true) {
                packet.setLength(PACKET_BYTES_MAX / 2);
                socket.receive(packet);
                var response = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
                response.putShort(2, (short) (0x8180 | code))
                        .putShort(6, (short) count)
                        .put(records);
                packet.setLength(response.position());
                socket.send(packet);
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public long allowedBytes(byte[] input) {
        // A pointer of two bytes can stand for a name of 255 bytes.
        return (512 << 10) + 8192L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var service = "000001" + "c00c" + "0021" + "0001" + "0000003c";
        return Stream.of(
                        service + "0009" + "00010002094b" + "016100",
                        service + "000b" + "00010002094b" + "0361206200",
                        service + "0008" + "00010002094b" + "c00c",
                        "010001" + "c00c" + "0001" + "0001" + "0000003c" + "0004" + "7f000001",
                        "010001" + "c00c" + "001c" + "0001" + "0000003c" + "0010" + "00".repeat(15) + "01",
                        "000300")
                .map(HexFormat.of()::parseHex)
                .toList();
    }
}
