// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;

final class SeriesRegistryTest {
    private final SeriesRegistry metrics = registry();

    static SeriesRegistry registry() {
        return new SeriesRegistry(environment());
    }

    @Test
    void showsCountersAsEtcdDoes() {
        var handled = metrics.counter("grpc_server_handled_total", "Calls.", "grpc_type", "grpc_code", "grpc_method");
        handled.with("bidi_stream", "Canceled", "Watch").add(6);
        handled.with("unary", "OK", "Put");

        assertThat(page()).contains("""
                        # HELP grpc_server_handled_total Calls.
                        # TYPE grpc_server_handled_total counter
                        grpc_server_handled_total{grpc_code="Canceled",grpc_method="Watch",grpc_type="bidi_stream"} 6
                        grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_type="unary"} 0
                        """);
    }

    @Test
    void keepsNamesAsTheyAre() {
        metrics.counter("etcd_server_health_success", "Good checks.").add(1);
        metrics.gauge("etcd_disk_wal_write_bytes_total", "Bytes.").set(1.5);

        assertThat(page())
                .contains("# TYPE etcd_server_health_success counter\netcd_server_health_success 1\n")
                .contains("# TYPE etcd_disk_wal_write_bytes_total gauge\netcd_disk_wal_write_bytes_total 1.5\n");
    }

    @Test
    void showsReadings() {
        metrics.gauge("etcd_server_version", "Version.", List.of("server_version", "3.7.1"), () -> 1);

        assertThat(page()).contains("etcd_server_version{server_version=\"3.7.1\"} 1\n");
    }

    @Test
    void countsIntoBuckets() {
        var seconds = metrics.histogram("h_seconds", "Help.", 0.001, 2, 3, "op");
        seconds.observe(0.0015, "put");
        seconds.with("put").observe(9);

        assertThat(page()).contains("""
                        h_seconds_bucket{op="put",le="0.001"} 0
                        h_seconds_bucket{op="put",le="0.002"} 1
                        h_seconds_bucket{op="put",le="0.004"} 1
                        h_seconds_bucket{op="put",le="+Inf"} 2
                        h_seconds_sum{op="put"} 9.0015
                        h_seconds_count{op="put"} 2
                        """);
    }

    @Test
    void aLaterPageEqualsTheFirstPageOfTheSameValues() {
        var random = new SplittableRandom(1);
        var changes = new ArrayList<Consumer<SeriesRegistry>>();
        for (int round = 0; round < 60; round++) {
            var label = "l" + random.nextInt(2);
            double value = random.nextInt(3);
            int kind = random.nextInt(3);
            changes.add(registry -> {
                switch (kind) {
                    case 0 -> registry.counter("x_total", "X.", "op").add(value, label);
                    case 1 -> registry.gauge("x_level", "X.", "op").set(value, label);
                    default ->
                        registry.histogram("x_seconds", "X.", 1, 2, 2, "op").observe(value, label);
                }
            });
            changes.getLast().accept(metrics);
            var fresh = registry();
            changes.forEach(change -> change.accept(fresh));

            assertThat(ownLines(metrics)).isNotEmpty().isEqualTo(ownLines(fresh));
        }
    }

    private static List<String> ownLines(SeriesRegistry registry) {
        return registry.page(null)
                .body()
                .toStringUtf8()
                .lines()
                .filter(line -> line.startsWith("x_"))
                .toList();
    }

    @Test
    void returnsTheSameSeriesForTheSameName() {
        metrics.counter("a_total", "A.").add(1);
        metrics.counter("a_total", "A.").with().increment();

        assertThat(page()).contains("a_total 2\n");
    }

    @Test
    void refusesAnotherKindUnderTheSameName() {
        metrics.counter("a_total", "A.");

        assertThatThrownBy(() -> metrics.gauge("a_total", "A.")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void removesMetrics() {
        metrics.gauge("etcd_cluster_version", "Version.", List.of("cluster_version", "3.6"), () -> 1);
        metrics.remove("etcd_cluster_version");
        metrics.gauge("etcd_cluster_version", "Version.", List.of("cluster_version", "3.7"), () -> 1);

        assertThat(page()).contains("{cluster_version=\"3.7\"} 1").doesNotContain("3.6");
    }

    @Test
    void escapesLabelValues() {
        metrics.gauge("a", "A \"b\".", "text").set(1, "say \"\\n\"\n");

        assertThat(page()).contains("# HELP a A \"b\".\n").contains("a{text=\"say \\\"\\\\n\\\"\\n\"} 1\n");
    }

    @Test
    void showsTheProcessOnce() {
        assertThat(page()).contains("# TYPE process_resident_memory_bytes gauge");
        assertThat(page()).containsOnlyOnce("# TYPE jvm_memory_used_bytes gauge");
    }

    /** Prometheus, "Metric types": a counter only increases, or is reset at a restart. */
    @Test
    void noCounterFallsWhenAThreadEndsOrAFileIsUnreadable() throws InterruptedException {
        var readable = new AtomicBoolean(true);
        var file = proxy(DiskFile.class, (_, method, arguments) -> {
            if (!method.getName().equals("read")) {
                return null;
            }
            var text = "IpExt: InOctets OutOctets\nIpExt: 5 7\n(java) " + "9 ".repeat(30);
            return (long) arguments[1] > 0
                    ? -1
                    : ((ByteBuffer) arguments[0])
                            .put(text.getBytes(StandardCharsets.UTF_8))
                            .position();
        });
        var disk = proxy(Disk.class, (_, method, _) -> {
            if (!readable.get()) {
                throw new IOException("Too many open files");
            }
            return method.getName().equals("list") ? List.of() : file;
        });
        var registry = new SeriesRegistry(proxy(Environment.class, (_, _, _) -> disk));
        var before = new ConcurrentHashMap<String, Double>();
        Thread.ofPlatform()
                .start(() -> {
                    var _ = ByteBuffer.allocate(32 << 20);
                    before.putAll(counters(registry));
                })
                .join();
        readable.set(false);

        var after = counters(registry);
        assertThat(before).containsEntry("process_network_receive_bytes_total", 5.0);
        assertThat(before)
                .allSatisfy((name, value) ->
                        assertThat(after.get(name)).as(name).isNotNaN().isGreaterThanOrEqualTo(value));
        assertThat(after.get("go_memstats_alloc_bytes_total"))
                .as("it still counts")
                .isGreaterThan(before.get("go_memstats_alloc_bytes_total"));
    }

    private static Map<String, Double> counters(SeriesRegistry registry) {
        return Pattern.compile("# TYPE (\\S+) counter\n\\1 (\\S+)")
                .matcher(registry.page(null).body().toStringUtf8())
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> Double.parseDouble(line.group(2))));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @ParameterizedTest
    @CsvSource({
        "0,0",
        "1,1",
        "-1.5,-1.5",
        "123456,123456",
        "999999.5,999999.5",
        "1000000,1e+06",
        "1234567,1.234567e+06",
        "2147483648,2.147483648e+09",
        "0.0001,0.0001",
        "0.00001,1e-05",
        "0.8192,0.8192",
        "1573404561232,1.573404561232e+12"
    })
    void printsNumbersAsGoDoes(double value, String text) {
        assertThat(GoFloat.text(value)).isEqualTo(text);
    }

    private String page() {
        return metrics.page(null).body().toStringUtf8();
    }

    /** A system without {@code /proc}. */
    private static Environment environment() {
        var disk = Disk.class.cast(Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("list")) {
                        return List.of();
                    }
                    throw new NoSuchFileException("/proc");
                }));
        return Environment.class.cast(Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> disk));
    }
}
