// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;

/** A DNS server for one service, on a loopback port. */
public final class SrvServer implements AutoCloseable {
    private final DatagramSocket socket;
    private final Name service;
    private final List<Record> records = new CopyOnWriteArrayList<>();

    /** Starts a server for a service such as {@code _etcd-server._tcp.example.org}. */
    public SrvServer(String service) throws IOException {
        this.service = Name.fromString(service + ".");
        this.socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var thread = new Thread(this::serve, "srv-server");
        thread.setDaemon(true);
        thread.start();
    }

    /** Serves one record until it is killed. The arguments are a service, a port, and a file for the address. */
    public static void main(String[] args) throws IOException, InterruptedException {
        try (var server = new SrvServer(args[0])) {
            server.add(Integer.parseInt(args[1]));
            Files.writeString(Path.of(args[2]), server.address());
            new CountDownLatch(1).await();
        }
    }

    /** Returns the value for {@code --discovery-dns-server}. */
    public String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    /** Adds a port of this machine to the records. */
    public void add(int port) {
        records.add(new SRVRecord(service, DClass.IN, 60, 0, 0, port, Name.fromConstantString("localhost.")));
    }

    /** Gives the name of the service itself the loopback address. */
    public void addLoopback() {
        records.add(new ARecord(service, DClass.IN, 60, InetAddress.getLoopbackAddress()));
    }

    private void serve() {
        var buffer = new byte[512];
        while (!socket.isClosed()) {
            var packet = new DatagramPacket(buffer, buffer.length);
            try {
                socket.receive(packet);
                var response = respond(new Message(Arrays.copyOf(buffer, packet.getLength())))
                        .toWire();
                socket.send(new DatagramPacket(response, response.length, packet.getSocketAddress()));
            } catch (SocketException e) {
                return;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Message respond(Message query) {
        var request = query.getQuestion();
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.addRecord(request, Section.QUESTION);
        if (!request.getName().equals(service)) {
            response.getHeader().setRcode(Rcode.NXDOMAIN);
        } else {
            // Consul's documentation, dns_config: three records without EDNS, and no TC flag
            records.stream()
                    .filter(record -> record.getType() == request.getType())
                    .limit(query.getOPT() == null ? 3 : Long.MAX_VALUE)
                    .forEach(record -> response.addRecord(record, Section.ANSWER));
        }
        return response;
    }

    @Override
    public void close() {
        socket.close();
    }
}
