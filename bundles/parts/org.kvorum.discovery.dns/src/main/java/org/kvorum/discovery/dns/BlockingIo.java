// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.xbill.DNS.Message;
import org.xbill.DNS.io.IoClientFactory;
import org.xbill.DNS.io.TcpIoClient;
import org.xbill.DNS.io.UdpIoClient;

/**
 * Sends each query on the caller's thread. dnsjava's own I/O leaves a thread and a shutdown hook, which would keep the
 * bundle loaded forever.
 */
final class BlockingIo implements IoClientFactory {
    @Override
    public UdpIoClient createOrGetUdpClient() {
        return (_, server, _, query, _, timeout) -> {
            try {
                return CompletableFuture.completedFuture(udp(server, query, timeout));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }

    @Override
    public TcpIoClient createOrGetTcpClient() {
        return (_, server, _, query, timeout) -> {
            try {
                return CompletableFuture.completedFuture(tcp(server, query, timeout));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(new IOException("the query over TCP failed: " + e, e));
            }
        };
    }

    private static byte[] udp(InetSocketAddress server, byte[] query, Duration timeout) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.send(new DatagramPacket(query, query.length));
            var response = new DatagramPacket(new byte[Message.MAXLENGTH], Message.MAXLENGTH);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    private static byte[] tcp(InetSocketAddress server, byte[] query, Duration timeout) throws IOException {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(server, (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            var framed = ByteBuffer.allocate(Short.BYTES + query.length);
            socket.getOutputStream()
                    .write(framed.putShort((short) query.length).put(query).array());
            var in = new DataInputStream(socket.getInputStream());
            var response = new byte[in.readUnsignedShort()];
            in.readFully(response);
            return response;
        }
    }
}
