// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.TxnRequest;

/** A data set: writes it to a member, and knows what readers must receive. */
final class Data {
    static final String PREFIX = "k/";
    static final ByteString FROM = ByteString.copyFromUtf8(PREFIX);
    static final ByteString TO = ByteString.copyFromUtf8("k0");
    /** The lease of every fourth write. */
    static final long LEASE = 1;

    static final int TXN_OPERATIONS_MAX = 128;

    private final Shape shape;
    private final ByteString largeValue;
    private final List<Shape.Write> writes;
    private final Map<String, Integer> live = new TreeMap<>();
    private final List<List<Shape.Write>> transactions = new ArrayList<>();
    private final List<String> bySize;

    Data(Shape shape, int count, int largeBytes) {
        this.shape = shape;
        this.writes = shape.writes(count, largeBytes);
        var random = new byte[largeBytes];
        new Random(1).nextBytes(random);
        this.largeValue = ByteString.copyFrom(random);
        var batch = new LinkedHashMap<String, Shape.Write>();
        int bytes = 0;
        for (var write : writes) {
            int size = write.key().length() + write.valueBytes();
            boolean full = batch.size() == TXN_OPERATIONS_MAX || bytes + size > largeBytes;
            if (!batch.isEmpty() && (full || batch.containsKey(write.key()))) {
                transactions.add(List.copyOf(batch.values()));
                batch.clear();
                bytes = 0;
            }
            batch.put(write.key(), write);
            bytes += size;
            live.put(write.key(), write.valueBytes());
        }
        transactions.add(List.copyOf(batch.values()));
        live.values().removeIf(size -> size == 0);
        this.bySize = live.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Grants the leases, with the IDs from {@code first}. */
    void grant(Grpc client, long first, long seconds) throws IOException {
        for (int i = 0; i < (shape == Shape.LEASES ? writes.size() : 1); i++) {
            client.call(
                    ApiMethod.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder().setID(first + i).setTTL(seconds));
        }
    }

    /** Sends all writes. Doing that again leads to the same keys and values. */
    void write(Grpc client, long firstLease) throws IOException {
        int number = 0;
        for (var transaction : transactions) {
            var request = TxnRequest.newBuilder();
            for (var write : transaction) {
                var key = ByteString.copyFromUtf8(write.key());
                var operation = request.addSuccessBuilder();
                if (write.valueBytes() == 0) {
                    operation.getRequestDeleteRangeBuilder().setKey(key);
                } else {
                    long shared = number % 4 == 0 ? firstLease : 0;
                    operation
                            .getRequestPutBuilder()
                            .setKey(key)
                            .setValue(largeValue.substring(0, write.valueBytes()))
                            .setLease(shape == Shape.LEASES ? firstLease + number : shared);
                }
                number++;
            }
            send(client, ApiMethod.TXN, request);
        }
    }

    /** Obeys backpressure: a member refuses large requests while other clients hold its memory. */
    static void send(Grpc client, ApiMethod method, Message.Builder request) throws IOException {
        for (int waited = 0; ; waited += 100) {
            try {
                client.call(method, request);
                return;
            } catch (Responses.Refusal e) {
                if (!String.valueOf(e.getMessage()).contains("too many requests")
                        || waited > Responses.TIMEOUT_MILLIS) {
                    throw e;
                }
                MemberProcess.pause(Duration.ofMillis(100));
            }
        }
    }

    ByteString largeValue() {
        return largeValue;
    }

    /** Returns the key with the largest value for rank 0, and an absent key if there are too few. */
    ByteString key(int rank) {
        return ByteString.copyFromUtf8(rank < bySize.size() ? bySize.get(rank) : PREFIX + rank);
    }

    /** Returns the revision of the last write to an empty member. */
    long revision() {
        return 1L + transactions.size();
    }

    long keys() {
        return live.size();
    }

    long liveBytes() {
        return live.values().stream().mapToLong(size -> size).sum();
    }

    long writtenBytes() {
        return writes.stream().mapToLong(Shape.Write::valueBytes).sum();
    }

    long puts() {
        return writes.stream().filter(write -> write.valueBytes() > 0).count();
    }

    long deletions() {
        return writes.size() - puts();
    }
}
