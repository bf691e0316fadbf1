// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.h2.Security;

/**
 * Measures operations, each group of them on a new cluster.
 *
 * @param only is searched in "situation: operation"
 * @param scale the factor for the number of calls in each measurement
 * @param tool etcd's tool {@code benchmark}
 */
public record Operations(
        Pattern only,
        List<StoreSize> sizes,
        double scale,
        Path kvorumctl,
        @Nullable Path tool) {

    public Speeds run(Comparison comparison) throws IOException, InterruptedException {
        var common = RequestOperations.ofOneMember();
        if (scale >= 1) {
            comparison.narrator().note("warming up the clients, so that the first server has no disadvantage");
            new Operations(Pattern.compile("transaction|" + only), sizes, 0.1, kvorumctl, tool)
                    .requests(comparison.ofLastServer(), new Speeds(), "one member", 1, null, common);
        }
        var speeds = new Speeds();
        requests(comparison, speeds, "one member", 1, null, common);
        requests(comparison, speeds, "three members", 3, null, RequestOperations.ofThreeMembers(tool));
        var tls = SelfSigned.create();
        try {
            Security.useMutualTls(tls.pem());
            requests(comparison, speeds, "TLS", 1, tls, RequestOperations.withTls());
        } finally {
            Security.usePlaintext();
        }
        for (StoreSize size : sizes) {
            var all = new StoreOperations(size, kvorumctl).all();
            var chosen = chosen(size.title(), all);
            if (!chosen.isEmpty()) {
                var withFill = Stream.concat(Stream.of(all.getFirst()), chosen.stream())
                        .distinct()
                        .toList();
                eachTurn(
                        comparison,
                        1,
                        null,
                        site -> measure(site, withFill, speeds, comparison.narrator(), size.title()));
            }
        }
        if (speeds.isEmpty()) {
            throw new IllegalArgumentException("no operation matches --only " + only);
        }
        return speeds;
    }

    private List<Operation> chosen(String situation, List<Operation> all) {
        return all.stream()
                .filter(each -> only.matcher(situation + ": " + each.name()).find())
                .toList();
    }

    private void requests(
            Comparison comparison,
            Speeds speeds,
            String title,
            int members,
            @Nullable SelfSigned tls,
            List<Operation> all)
            throws IOException, InterruptedException {
        var early = chosen(title + ", new", all);
        var late = chosen(title + ", warm", all);
        if (early.isEmpty() && late.isEmpty()) {
            return;
        }
        Narrator narrator = comparison.narrator();
        eachTurn(comparison, members, tls, site -> {
            RequestOperations.prepare(site);
            if (site.isEtcd()) {
                var both = all.stream()
                        .filter(each -> early.contains(each) || late.contains(each))
                        .toList();
                measure(site, both, speeds, narrator, title + ", new", title + ", warm");
                return;
            }
            measure(site, early, speeds, narrator, title + ", new");
            if (!late.isEmpty()) {
                RequestOperations.warmUp(site);
            }
            measure(site, late, speeds, narrator, title + ", warm");
        });
    }

    private interface Turn {
        void run(Site site) throws IOException, InterruptedException;
    }

    private void eachTurn(Comparison comparison, int members, @Nullable SelfSigned tls, Turn turn)
            throws IOException, InterruptedException {
        comparison.eachTurn(members, cluster -> {
            try (var site = new Site(cluster, tls, scale, comparison.narrator())) {
                site.start(tls == null ? List.of() : tls.arguments());
                turn.run(site);
                site.cluster().kill();
            }
        });
    }

    /** An operation fails if a member has ended. etcd needs no warm-up, so its figures count for new and warm. */
    private static void measure(
            Site site, List<Operation> all, Speeds speeds, Narrator narrator, String... situations) {
        for (Operation operation : all) {
            if (operation.role() == Operation.Role.ALONE && site.isEtcd()) {
                continue;
            }
            String title = situations[0] + ": " + operation.name();
            double figure = Double.NaN;
            try {
                site.cluster().cpuMicros();
                figure = operation.measure().at(site);
                narrator.note(title + ": " + Metric.format(figure) + (operation.isRate() ? "/s" : " ms"));
            } catch (Exception failure) {
                narrator.complain(title + " failed: " + failure);
            }
            for (String situation : situations) {
                speeds.add(situation, operation, site.cluster().kind().name(), figure);
            }
        }
    }
}
