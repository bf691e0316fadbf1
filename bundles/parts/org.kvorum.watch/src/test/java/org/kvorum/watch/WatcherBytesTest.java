// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

final class WatcherBytesTest {
    @Test
    void largeKeyAndRangeEndEachTakeARegion() {
        var large = Bytes.wrap(new byte[530_000]);
        assertThat(HubStream.bytes(new KeyRange(large, large))).isGreaterThan(2 << 20);
    }
}
