// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.SpaceStatus.DiskUsage;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.kvorum.api.member.SpaceStatus.Limit;

final class SpaceWarningTest {
    private static final SpaceWarning LAST = new SpaceWarning(0, new Forecast(Limit.QUOTA, 1000, 10_000));

    @Test
    void theHintFollowsFromWhatFillsTheDisk() {
        var warning = new SpaceWarning(0, new Forecast(Limit.DISK, 1000, 10));

        assertThat(warning.hint(new DiskUsage(1, 10, 1000)))
                .contains("remove other files")
                .doesNotContain("keys");
        assertThat(warning.hint(new DiskUsage(1000, 10, 1)))
                .contains("delete keys")
                .doesNotContain("other files");
    }

    @ParameterizedTest
    @CsvSource({
        "10, QUOTA, 990, 9990, false",
        "10, QUOTA, 990, 4999, true",
        "10, DISK, 9000, 4999, true",
        "3600, QUOTA, 990, 9990, true",
        "3600, QUOTA, 990, 90000, false",
        "100, QUOTA, 9000, 20000, true",
        "10, QUOTA, 9000, 20000, false",
        "100, DISK, 9000, 9000, false"
    })
    void isRepeatedOnlyWithNews(int seconds, Limit limit, long free, long left, boolean due) {
        assertThat(new SpaceWarning(seconds, new Forecast(limit, free, left)).isDueAfter(LAST))
                .isEqualTo(due);
    }
}
