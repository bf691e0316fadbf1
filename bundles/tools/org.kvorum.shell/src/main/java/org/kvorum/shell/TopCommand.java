// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.PrintStream;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.Usage;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.concurrent.Ticker;
import org.kvorum.spi.metrics.MetricsSource;
import org.kvorum.spi.metrics.Sample;

/**
 * {@code top}: prints role, sizes, CPU and requests per second of a member at intervals, also by user and by prefix. A
 * client without a name is shown by its address.
 */
final class TopCommand {
    static final String USAGE = "top [-d SECONDS] [-n TIMES]";

    private static final int ROWS = 10;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long MIB = 1L << 20;
    private static final double KIB = 1024;

    private final KvorumMember member;
    private final ClientConnections connections;
    private final MetricsSource metrics;
    private final Ticker ticker;
    private Map<String, Double> handled = Map.of();
    private List<Usage> counted = List.of();
    private List<Usage> countedBefore = List.of();
    private List<ClientConnections.Connection> connected = List.of();
    private List<ClientConnections.Connection> connectedBefore = List.of();
    private double cpuSeconds;
    private long taken;
    private double seconds;

    TopCommand(KvorumMember member, ClientConnections connections, MetricsSource metrics, Ticker ticker) {
        this.connections = connections;
        this.member = member;
        this.metrics = metrics;
        this.ticker = ticker;
    }

    /** Prints the pages; an interrupt ends it early. */
    void run(Arguments words, PrintStream out) {
        long seconds = Math.max(1, words.number("-d", 2));
        long times = words.number("-n", Long.MAX_VALUE);
        words.end();
        take(new TreeMap<>());
        var never = new CountDownLatch(1);
        for (long i = 0; i < times && !out.checkError(); i++) {
            try {
                if (never.await(seconds, TimeUnit.SECONDS)) {
                    return;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            out.print(page());
            out.flush();
        }
    }

    private String page() {
        var rates = new TreeMap<String, Double>();
        double cpu = take(rates);
        var status = member.status();
        var text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT,
                "member %s  %s  term %d  revision %d  applied %d  behind %d%n",
                Long.toHexString(status.memberId()),
                status.leader() == status.memberId() ? "leader" : "leader " + Long.toHexString(status.leader()),
                status.term(),
                status.revision(),
                status.appliedIndex(),
                status.committedIndex() - status.appliedIndex()));
        text.append(String.format(
                Locale.ROOT,
                "keys %d  db %d MiB (%d in use)  watchers %d  cpu %.0f %%  requests/s %.0f%n",
                member.keys().count(),
                status.dbSizeBytes() / MIB,
                status.dbSizeInUseBytes() / MIB,
                member.keys().watches().counts().watchers(),
                cpu,
                rates.values().stream().mapToDouble(Double::doubleValue).sum()));
        var rows = new Rows("method", "per second");
        rates.entrySet().stream()
                .filter(rate -> rate.getValue() > 0)
                .sorted(Map.Entry.<String, Double>comparingByValue(Comparator.reverseOrder()))
                .limit(ROWS)
                .forEach(rate -> rows.add(rate.getKey(), Math.round(rate.getValue())));
        return text.append(rows.table())
                .append(table(true))
                .append(table(false))
                .append('\n')
                .toString();
    }

    /** Returns the rates of the most active users or prefixes. */
    private String table(boolean ofUsers) {
        var rows = new Rows(ofUsers ? "user" : "prefix", "requests/s", "KiB/s", "refused/s");
        Stream.concat(
                        Usage.between(countedBefore, counted)
                                .filter(usage ->
                                        !usage.ofUser() || !usage.name().isEmpty()),
                        nameless())
                .filter(usage -> usage.ofUser() == ofUsers && usage.requests() + usage.refusals() > 0)
                .sorted(Comparator.comparingLong(Usage::requests).reversed())
                .limit(ROWS)
                .forEach(usage -> rows.add(
                        usage.name().isEmpty() ? "-" : usage.name(),
                        Math.round(usage.requests() / seconds),
                        Math.round(usage.bytes() / seconds / KIB),
                        Math.round(usage.refusals() / seconds)));
        return rows.isEmpty() ? "" : '\n' + rows.table();
    }

    /** Returns the clients without a name. The closed connections of a host count together. */
    private Stream<Usage> nameless() {
        var byAddress = new TreeMap<String, Usage>();
        for (var connection : ConnectionsCommand.since(connectedBefore, connected)) {
            var counts = connection.counts();
            var name = connection.open() ? connection.address() : connection.host();
            if (counts.user().isEmpty()) {
                byAddress.merge(
                        name,
                        new Usage(true, name, counts.requests(), counts.bytes(), counts.refusals()),
                        (a, b) -> new Usage(
                                true,
                                name,
                                a.requests() + b.requests(),
                                a.bytes() + b.bytes(),
                                a.refusals() + b.refusals()));
            }
        }
        return byAddress.values().stream();
    }

    /**
     * Reads the metrics. Adds the requests per second since the last call to {@code rates}, and returns the CPU usage
     * in percent of one core.
     */
    private double take(Map<String, Double> rates) {
        var counts = new LinkedHashMap<String, Double>();
        double cpu = cpuSeconds;
        for (var family : metrics.snapshot().families()) {
            for (var sample : family.samples()) {
                if (sample instanceof Sample.Value series && family.name().equals("process_cpu_seconds_total")) {
                    cpu = series.value();
                } else if (sample instanceof Sample.Value series
                        && family.name().equals("grpc_server_handled_total")) {
                    var labels = series.labels();
                    counts.merge(
                            labels.get("grpc_service") + "/" + labels.get("grpc_method"), series.value(), Double::sum);
                }
            }
        }
        long now = ticker.nanos();
        seconds = (now - taken) / NANOS_PER_SECOND;
        counts.forEach((method, count) -> rates.put(method, (count - handled.getOrDefault(method, 0.0)) / seconds));
        double used = 100 * (cpu - cpuSeconds) / seconds;
        handled = counts;
        countedBefore = counted;
        counted = member.diagnostics().usage();
        connectedBefore = connected;
        connected = connections.list();
        cpuSeconds = cpu;
        taken = now;
        return used;
    }
}
