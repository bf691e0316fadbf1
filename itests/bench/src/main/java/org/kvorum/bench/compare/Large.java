// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.kvorum.bench.kubernetes.Contents;
import org.kvorum.bench.kubernetes.PodStore;
import org.kvorum.bench.kubernetes.SmallKeys;

/**
 * The costs of one member with much data, at several sizes of one growing store.
 *
 * @param gigabytes the sizes of the values of all stored versions, in units of 10^9 bytes, ascending
 * @param parts the measurements at each size, after the fill
 * @param smallKeys whether to add a million small keys at the end, and to stream them
 */
public record Large(Contents contents, List<Double> gigabytes, Set<Part> parts, boolean smallKeys) {
    private static final int WARM_STREAMS = 5;

    /** A measurement. They run in this order, because the start leaves a cold process, and the compaction less data. */
    public enum Part {
        PAGE("page of 500 keys"),
        STREAM("RangeStream"),
        HASH("HashKV"),
        BACKUP("backup"),
        MEMBER("new member"),
        START("start after a kill"),
        COMPACTION("compaction of half");

        private final String title;

        Part(String title) {
            this.title = title;
        }
    }

    Measurements measurements() {
        return new Measurements("what", LargeMember.METRICS);
    }

    void run(Cluster cluster, Measurements measurements, Narrator narrator) throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        try (PodStore store = new PodStore(cluster.addresses().get(0), contents, narrator)) {
            LargeMember member = new LargeMember(cluster, store, narrator);
            for (double size : gigabytes) {
                BiConsumer<String, Map<Metric, Double>> report = (title, values) -> {
                    String row = BigDecimal.valueOf(size).stripTrailingZeros().toPlainString() + " GB: " + title;
                    measurements.add(row, cluster.kind().name(), values);
                    narrator.note(row + ": " + Metric.describe(values));
                };
                report.accept("fill", member.fill(size * 1e9));
                for (Part part : parts.stream().sorted().toList()) {
                    report.accept(part.title, measure(part, member));
                }
            }
            if (smallKeys) {
                SmallKeys keys = new SmallKeys(store.link());
                keys.fill();
                String kind = cluster.kind().name();
                measurements.add("a million keys: RangeStream, cold", kind, member.streams(keys, 1));
                member.streams(keys, WARM_STREAMS - 1);
                measurements.add("a million keys: RangeStream, warm", kind, member.streams(keys, WARM_STREAMS));
            }
        }
        cluster.kill();
    }

    private static Map<Metric, Double> measure(Part part, LargeMember member) throws IOException, InterruptedException {
        return switch (part) {
            case PAGE -> member.page();
            case STREAM -> member.thirdTime(PodStore::readAll);
            case HASH -> member.thirdTime(PodStore::hash);
            case BACKUP -> member.backup();
            case MEMBER -> member.newMember();
            case START -> member.startAfterKill();
            case COMPACTION -> member.compaction();
        };
    }
}
