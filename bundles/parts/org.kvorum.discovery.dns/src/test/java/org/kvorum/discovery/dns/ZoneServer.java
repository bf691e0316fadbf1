// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Master;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Zone;

/** A name server for one zone, on a UDP and a TCP port of the loopback address. It follows RFC 1035 and RFC 6891. */
final class ZoneServer {
    private static final int WITHOUT_EDNS_BYTES = 512;

    private final DatagramSocket socket;
    private final ServerSocket listener;
    private final int port;
    private final List<Thread> threads;
    private final Name origin;
    private volatile Zone zone;
    private volatile Quirk quirk = (_, _, _) -> {};

    /** Changes a response before it is sent. */
    interface Quirk {
        void apply(Message query, Message response, boolean tcp) throws IOException;
    }

    private ZoneServer(DatagramSocket socket, ServerSocket listener) throws IOException {
        this.origin = Name.fromString("example.org.");
        this.zone = parse(this.origin, "");
        this.socket = socket;
        this.listener = listener;
        this.port = socket.getLocalPort();
        this.threads = List.of(new Thread(this::serveUdp, "zone-udp"), new Thread(this::serveTcp, "zone-tcp"));
    }

    /** Starts a server for {@code example.org}. */
    static ZoneServer start() throws IOException {
        while (true) {
            var listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
            try {
                var server = new ZoneServer(new DatagramSocket(listener.getLocalSocketAddress()), listener);
                server.threads.forEach(Thread::start);
                return server;
            } catch (BindException udpPortInUse) {
                listener.close();
            }
        }
    }

    void behave(Quirk quirk) {
        this.quirk = quirk;
    }

    InetSocketAddress socketAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Replaces the records, given as lines of a zone file. */
    void load(String records) {
        zone = parse(origin, records);
    }

    private static Zone parse(Name origin, String records) {
        var text = "@ 60 IN SOA ns hostmaster 1 60 60 60 60\n@ 60 IN NS ns\nns 60 IN A 127.0.0.1\n" + records;
        try {
            var master = new Master(new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)), origin);
            var all = new ArrayList<Record>();
            for (var record = master.nextRecord(); record != null; record = master.nextRecord()) {
                all.add(record);
            }
            return new Zone(origin, all.toArray(Record[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the value for {@code --discovery-dns-server}. */
    String address() {
        return "127.0.0.1:" + port;
    }

    private void serveUdp() {
        var buffer = new byte[WITHOUT_EDNS_BYTES];
        while (!socket.isClosed()) {
            var packet = new DatagramPacket(buffer, buffer.length);
            try {
                socket.receive(packet);
                var query = new Message(Arrays.copyOf(buffer, packet.getLength()));
                var response = response(query, false);
                int limit = query.getOPT() == null
                        ? WITHOUT_EDNS_BYTES
                        : query.getOPT().getPayloadSize();
                // Like many servers, it sends the records that fit.
                while (limit < response.toWire().length) {
                    response.removeRecord(response.getSection(Section.ANSWER).getLast(), Section.ANSWER);
                    response.getHeader().setFlag(Flags.TC);
                }
                var bytes = response.toWire();
                socket.send(new DatagramPacket(bytes, bytes.length, packet.getSocketAddress()));
            } catch (IOException dropped) {
                // by a quirk, or because the server stops
            }
        }
    }

    private void serveTcp() {
        while (!listener.isClosed()) {
            try (var connection = listener.accept()) {
                var in = new DataInputStream(connection.getInputStream());
                var bytes = response(new Message(in.readNBytes(in.readUnsignedShort())), true)
                        .toWire();
                var out = new DataOutputStream(connection.getOutputStream());
                out.writeShort(bytes.length);
                out.write(bytes);
            } catch (IOException dropped) {
                // by a quirk, or because the server stops
            }
        }
    }

    private Message response(Message query, boolean tcp) throws IOException {
        var question = query.getQuestion();
        var response = new Message(query.getHeader().getID());
        Header header = response.getHeader();
        header.setFlag(Flags.QR);
        header.setFlag(Flags.AA);
        response.addRecord(question, Section.QUESTION);
        var found = zone.findRecords(question.getName(), question.getType());
        if (found.isNXDOMAIN()) {
            header.setRcode(Rcode.NXDOMAIN);
        } else if (found.isCNAME()) {
            response.addRecord(found.getCNAME(), Section.ANSWER);
        } else if (found.isSuccessful()) {
            found.answers()
                    .forEach(set -> set.rrs(false).forEach(record -> response.addRecord(record, Section.ANSWER)));
        }
        quirk.apply(query, response, tcp);
        return response;
    }

    void stop() throws IOException, InterruptedException {
        socket.close();
        listener.close();
        for (var thread : threads) {
            thread.join();
        }
    }
}
