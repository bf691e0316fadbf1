// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.lang.management.ManagementFactory;
import java.util.stream.LongStream;
import org.kvorum.client.KvorumClient;

/** The command {@code itests/bench/first-put}. Its argument is the number of members. */
final class FirstPutBenchmark {
    private FirstPutBenchmark() {}

    public static void main(String[] arguments) {
        int members = Integer.parseInt(arguments[0]);
        long first = uptime() + millisToPut(members);
        long median = LongStream.generate(() -> millisToPut(members))
                .limit(5)
                .sorted()
                .toArray()[2];
        System.out.printf("members: %d, new JVM: %d ms, further cluster: %d ms%n", members, first, median);
    }

    private static long millisToPut(int members) {
        long start = uptime();
        try (var cluster = KvorumCluster.start(ClusterSettings.of(members));
                var client = KvorumClient.connect(cluster.endpoint().toString())) {
            client.keyValue().put("k", "v").join();
            return uptime() - start;
        }
    }

    private static long uptime() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }
}
