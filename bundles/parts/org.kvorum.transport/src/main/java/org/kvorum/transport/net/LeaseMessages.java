// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Encodes and decodes the messages between members about leases: {@code LeaseKeepAlive…}, and {@code LeaseInternal…}
 * around {@code LeaseTimeToLive…}. Pure.
 */
public final class LeaseMessages {
    private LeaseMessages() {}

    /** A query about a lease. */
    public record Question(long leaseId, boolean withKeys) {}

    /** Returns a {@code LeaseKeepAliveRequest}. */
    public static Bytes renewal(long leaseId) {
        return new WireWriter(16).varint(1, leaseId).toBytes();
    }

    /** Reads a {@code LeaseKeepAliveRequest}. */
    public static long readRenewal(Bytes bytes) {
        return readQuestion(bytes).leaseId();
    }

    /** Returns a {@code LeaseKeepAliveResponse}. */
    public static Bytes renewed(PeerLeaseResponse.Renewed reply) {
        return new WireWriter(32)
                .varint(2, reply.leaseId())
                .varint(3, reply.ttlSeconds())
                .toBytes();
    }

    /** Reads a {@code LeaseKeepAliveResponse}. */
    public static PeerLeaseResponse.Renewed readRenewed(Bytes bytes) {
        long id = 0;
        long ttl = 0;
        var in = new WireReader(bytes);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> WireReader.check(in.bytes());
                case VARINT + 2 -> id = in.varint();
                case VARINT + 3 -> ttl = in.varint();
                default -> in.skip();
            }
        }
        return new PeerLeaseResponse.Renewed(id, ttl);
    }

    /** Returns the ids or the TTLs of several leases, each as 8 big-endian bytes. */
    public static Bytes numbers(List<Long> numbers) {
        var out = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(out::putLong);
        return Bytes.wrap(out.array());
    }

    /** Reads the result of {@link #numbers}. */
    public static List<Long> readNumbers(Bytes bytes) {
        if (bytes.length() % Long.BYTES != 0) {
            throw new WireFormatException("a list of 64-bit numbers has " + bytes.length() + " bytes");
        }
        return IntStream.range(0, bytes.length() / Long.BYTES)
                .mapToObj(i -> bytes.longAt(i * Long.BYTES))
                .toList();
    }

    /** Returns a {@code LeaseInternalRequest}. */
    public static Bytes fetchQuery(long leaseId, boolean withKeys) {
        return new WireWriter(32)
                .message(1, out -> out.varint(1, leaseId).bool(2, withKeys))
                .toBytes();
    }

    /** Reads a {@code LeaseInternalRequest}. */
    public static Question readInternal(Bytes bytes) {
        return readQuestion(WireReader.findMessageOrEmpty(1, bytes));
    }

    private static Question readQuestion(Bytes bytes) {
        long id = 0;
        boolean keys = false;
        var in = new WireReader(bytes);
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + 1 -> id = in.varint();
                case VARINT + 2 -> keys = in.bool();
                default -> in.skip();
            }
        }
        return new Question(id, keys);
    }

    /** Returns a {@code LeaseInternalResponse}. As in etcd, its header is present but empty. */
    public static Bytes alive(PeerLeaseResponse.Alive reply) {
        return new WireWriter(64)
                .message(1, out -> {
                    out.bytesPresent(1, Bytes.EMPTY)
                            .varint(2, reply.leaseId())
                            .varint(3, reply.remainingSeconds())
                            .varint(4, reply.grantedSeconds());
                    reply.keys().forEach(key -> out.bytesPresent(5, key));
                })
                .toBytes();
    }

    /** Reads a {@code LeaseInternalResponse}. */
    public static PeerLeaseResponse.Alive readAlive(Bytes bytes) {
        return readTimeToLive(WireReader.findMessageOrEmpty(1, bytes));
    }

    private static PeerLeaseResponse.Alive readTimeToLive(Bytes bytes) {
        long id = 0;
        long remaining = 0;
        long granted = 0;
        List<Bytes> keys = new ArrayList<>();
        var in = new WireReader(bytes);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> WireReader.check(in.bytes());
                case VARINT + 2 -> id = in.varint();
                case VARINT + 3 -> remaining = in.varint();
                case VARINT + 4 -> granted = in.varint();
                case BYTES + 5 -> keys.add(in.bytes());
                default -> in.skip();
            }
        }
        return new PeerLeaseResponse.Alive(id, remaining, granted, keys);
    }
}
