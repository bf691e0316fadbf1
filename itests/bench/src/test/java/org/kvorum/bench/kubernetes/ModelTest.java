// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelTest {

    private final Model model = new Model();
    private final Set<StoredObject> existing = new HashSet<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    private void apply(Write write) {
        StoredObject object = write.object();
        String kind;
        if (write.deletes()) {
            assertThat(existing.remove(object)).isTrue();
            kind = "delete";
        } else {
            kind = existing.add(object) ? "create" : "update";
            assertThat(object.version++ == 0).isEqualTo(kind.equals("create"));
        }
        counts.merge(object.resource + " " + kind, 1, Integer::sum);
    }

    private void runSeconds(int nodes, int seconds) {
        for (long i = Math.round(nodes * seconds * Model.WRITES_PER_NODE_SECOND); i > 0; i--) {
            apply(model.take());
        }
    }

    @Test
    void aHundredNodesWriteTheirSharesInASecond() {
        model.create(100).forEach(this::apply);
        assertThat(counts).isEqualTo(Map.of("LEASES create", 100, "PODS create", 3_000));
        counts.clear();
        runSeconds(100, 1);
        assertThat(counts)
                .isEqualTo(Map.of(
                        "LEASES update", 10, "PODS create", 2, "PODS update", 8, "PODS delete", 2, "EVENTS create", 6));
    }

    @Test
    void aPodHasFiveVersionsWhenItIsDeleted() {
        model.create(20).forEach(this::apply);
        runSeconds(20, 3_000);
        List<Integer> versions = Stream.generate(model::take)
                .limit(1_400)
                .peek(this::apply)
                .filter(Write::deletes)
                .map(write -> write.object().version)
                .toList();
        assertThat(versions).hasSize(100).containsOnly(5);
    }

    @Test
    void theCountsAreThoseOfTheWrites() {
        int nodes = 40;
        model.create(nodes).forEach(this::apply);
        runSeconds(nodes, 500);
        assertThat(model.count(Resource.PODS)).isEqualTo(30L * nodes);
        for (Resource resource : Resource.values()) {
            assertThat(existing.stream()
                            .filter(object -> object.resource == resource)
                            .count())
                    .isEqualTo(model.count(resource));
        }
    }
}
