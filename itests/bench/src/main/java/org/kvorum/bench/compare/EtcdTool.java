// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** etcd's tool {@code benchmark}. */
record EtcdTool(Path program) {
    private static final Pattern RATE = Pattern.compile("Requests/sec:\\s+(\\S+)");

    /** Returns the requests per second. One client connects to the leader, and more connect to all members. */
    double rate(Site site, List<String> load, int clients, int calls) throws IOException, InterruptedException {
        Cluster cluster = site.cluster();
        String all =
                IntStream.range(0, cluster.size()).mapToObj(cluster::clientUrl).collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(load);
        words.addAll(List.of("--endpoints=" + (clients == 1 ? site.url() : all), "--total=" + site.scaled(calls)));
        words.addAll(List.of("--precise", "--clients=" + clients, "--conns=" + Math.ceilDiv(clients, 10)));
        return parse(site.run(program, "", words));
    }

    /** Reads the tool's report. Its exit status is 0 even if requests have failed. */
    static double parse(String output) throws IOException {
        Matcher rate = RATE.matcher(output);
        if (output.contains("Error distribution") || !rate.find()) {
            throw new IOException("benchmark reported errors, or no throughput:\n" + output);
        }
        return Double.parseDouble(rate.group(1));
    }
}
