// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ServerSettingsTest {
    private static final long MIB = 1L << 20;

    @Test
    void aSmallHeapLowersTheRequestLimitButNotBelowEtcdsDefault() {
        assertThat(ServerSettings.requestBytesMax(32 * MIB, 1024 * MIB)).isEqualTo(33_554_432);
        assertThat(ServerSettings.requestBytesMax(32 * MIB, 120 * MIB)).isEqualTo(10_485_760);
        assertThat(ServerSettings.requestBytesMax(32 * MIB, 16 * MIB)).isEqualTo(1_572_864);
        assertThat(ServerSettings.requestBytesMax(1000, 16 * MIB)).isEqualTo(1000);
        assertThat(ServerSettings.requestBytesMax(Long.MAX_VALUE, 1024 * 1024 * MIB))
                .isEqualTo(268_435_456);
    }
}
