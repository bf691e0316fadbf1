// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.server.RecordedLog;

final class RequestTimesTest {
    private static final RangeRequest READ = RangeRequest.decode(new WireWriter(16)
            .bytes(1, Bytes.utf8("a"))
            .bytes(2, Bytes.utf8("b"))
            .toBytes());

    private final RecordedLog log = new RecordedLog();
    private final SeriesRegistry registry = new SeriesRegistry(new SystemEnvironment());
    private Duration now = Duration.ZERO;
    private final RequestTimes times =
            new RequestTimes(log.logger(), () -> now.toNanos(), () -> Duration.ofMillis(100), registry);

    @Test
    void logsTheKeyAndTheResponseSizeOfASlowRead() {
        var response = new CompletableFuture<RangeResult>();
        var unused = times.read(READ, times.now(), response);
        now = Duration.ofMillis(101);

        response.complete(new RangeResult.Rows(7, List.of(Bytes.utf8("123"), Bytes.utf8("4567")), false, 2));

        assertThat(log.lines())
                .containsExactly(
                        "WARN took=PT0.101S expected-duration=PT0.1S prefix=read-only range "
                                + " request=key:\"a\" range_end:\"b\"  response=range_response_count:2 size:7 apply request took too long");
        assertThat(page())
                .contains("etcd_server_slow_apply_total 1")
                .contains("etcd_server_request_duration_seconds_count{success=\"true\",type=\"Range\"} 1");
    }

    @Test
    void logsTheKeyButNotTheValueOfASlowWrite() {
        var put = new PutRequest(Bytes.utf8("k"), Bytes.utf8("secret"), 0, true, false, false);
        var result = new ApplyResult.Kv(new WriteResult.Put(2, List.of(Bytes.utf8("12345"))), 2);

        times.check("", put, result, Duration.ofMillis(100).toNanos());
        assertThat(log.lines()).isEmpty();

        times.check("", put, result, Duration.ofMillis(200).toNanos());
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("request=Put:<key:\"k\" value_size:6 >", "response=size:5")
                .doesNotContain("secret");
    }

    @Test
    void countsAllSlowRequestsButLogsOnlySome() {
        for (int i = 0; i < 1000; i++) {
            times.check("", READ, null, Duration.ofSeconds(1).toNanos());
        }

        assertThat(log.lines()).hasSize(50);
        assertThat(page()).contains("etcd_server_slow_apply_total 1000");
    }

    @Test
    void doesNotReadPairsThatAreStillInTheStore() {
        times.check(
                "",
                READ,
                new RangeResult.Rows(7, new UnreadPairs(), false, 2),
                Duration.ofSeconds(1).toNanos());

        assertThat(log.lines()).singleElement().asString().contains("response=range_response_count:2 size:14");
    }

    @Test
    void measuresRangesWithoutTheWaitingBefore() {
        times.range(() -> {
            now = now.plusMillis(3);
            return new RangeResult.Rows(7, List.of(), false, 0);
        });
        times.range(() -> new RangeResult.Compacted(3));

        assertThat(page())
                .contains("etcd_server_range_duration_seconds_bucket{success=\"true\",le=\"0.0016\"} 0")
                .contains("etcd_server_range_duration_seconds_sum{success=\"true\"} 0.003")
                .contains("etcd_server_range_duration_seconds_count{success=\"false\"} 1");
    }

    @Test
    void countsFailedReadsSeparately() {
        var unused = times.read(READ, times.now(), CompletableFuture.completedFuture(new RangeResult.Compacted(3)));

        assertThat(page()).contains("etcd_server_request_duration_seconds_count{success=\"false\",type=\"Range\"} 1");
    }

    private List<String> page() {
        return registry.page(null).body().toStringUtf8().lines().toList();
    }

    private static final class UnreadPairs extends AbstractList<Bytes> implements StoredPairs {
        @Override
        public int size() {
            return 2;
        }

        @Override
        public int length(int index) {
            return 7;
        }

        @Override
        public Bytes get(int index) {
            throw new AssertionError("read");
        }

        @Override
        public void copyTo(int from, int to, ByteBuffer target, int[] positions) {
            throw new AssertionError("read");
        }

        @Override
        public StoredPairs first(long bytesMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public StoredPairs from(int index) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void release() {
            throw new AssertionError("released");
        }
    }
}
