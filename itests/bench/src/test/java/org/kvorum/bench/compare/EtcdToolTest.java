// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class EtcdToolTest {
    private static final String REPORT = "  Requests/sec:\t12.5\n  99% in 2.5e-01 secs.\n  99.9% in 3 secs.\n";

    @Test
    void readsTheThroughput() throws IOException {
        assertThat(EtcdTool.parse(REPORT)).isEqualTo(12.5);
    }

    @Test
    void failedRequestsFailTheRun() {
        assertThatIOException()
                .isThrownBy(() -> EtcdTool.parse(REPORT + "Error distribution:\n  [1]\tno leader\n"))
                .withMessageContaining("no leader");
    }
}
