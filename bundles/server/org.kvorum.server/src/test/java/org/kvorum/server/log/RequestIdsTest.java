// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    @Test
    void startsWithTheMemberIdAndIncreases() {
        var ids = new RequestIds(0x7be4c09a, () -> Instant.ofEpochMilli(0x1a3_5f0e_77d2L));
        assertThat(ids.next()).isEqualTo(0xc09a_a35f_0e77_d201L);
        assertThat(ids.next()).isEqualTo(0xc09a_a35f_0e77_d202L);
    }

    @Test
    void wrapsAroundWithoutChangingTheMemberId() {
        var ids = new RequestIds(6, () -> Instant.ofEpochMilli((1L << 40) - 1));
        for (int i = 1; i < 255; i++) {
            ids.next();
        }
        assertThat(ids.next()).isEqualTo(0x0006_ffff_ffff_ffffL);
        assertThat(ids.next()).isEqualTo(0x0006_0000_0000_0000L);
    }

    @Test
    void doesNotRepeatAfterARestart() {
        var before = new RequestIds(1, () -> Instant.ofEpochMilli(1000));
        var after = new RequestIds(1, () -> Instant.ofEpochMilli(1001));
        long last = 0;
        for (int i = 0; i < 200; i++) {
            last = before.next();
        }
        assertThat(after.next()).isGreaterThan(last);
    }
}
