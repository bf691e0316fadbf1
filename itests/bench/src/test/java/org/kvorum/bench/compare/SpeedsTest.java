// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpeedsTest {
    private final Speeds speeds = new Speeds();

    @Test
    void failuresAndLossesComeFirst() {
        add(Operation.rate("put", _ -> 0), 300, 100);
        add(Operation.time("start", _ -> 0).inMean(), 20, 10);
        add(Operation.time("fill", _ -> 0).inMean(), 10, 80);
        add(Operation.time("undo", _ -> 0), Double.NaN, 10);

        assertThat(speeds.tables(List.of("bbolt", "etcd"))).isEqualTo("""
                | situation | operation | unit | bbolt, speed | bbolt | etcd |
                |---|---|---|---:|---:|---:|
                | store | undo | ms |  | failed | 10 |
                | store | start | ms | **0.50** | 20 | 10 |
                | store | put | 1/s | 3.00 | 300 | 100 |
                | store | fill | ms | 8.00 | 10 | 80 |

                | geometric mean | operations | bbolt, speed |
                |---|---:|---:|
                | store | 2 | 2.00 |
                """);
    }

    private void add(Operation operation, double ours, double etcd) {
        speeds.add("store", operation, "bbolt", ours);
        speeds.add("store", operation, "etcd", etcd);
    }
}
