// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.kvorum.bytes.wire.WireReader.findAll;
import static org.kvorum.bytes.wire.WireReader.findMessageOrEmpty;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.nio.ByteBuffer;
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
        return findNumber(1, bytes);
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
        WireReader.check(findMessageOrEmpty(1, bytes));
        return new PeerLeaseResponse.Renewed(findNumber(2, bytes), findNumber(3, bytes));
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
        var request = findMessageOrEmpty(1, bytes);
        return new Question(findNumber(1, request), findNumber(2, request) != 0);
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
        var reply = findMessageOrEmpty(1, bytes);
        WireReader.check(findMessageOrEmpty(1, reply));
        return new PeerLeaseResponse.Alive(
                findNumber(2, reply), findNumber(3, reply), findNumber(4, reply), findAll(5, reply));
    }
}
