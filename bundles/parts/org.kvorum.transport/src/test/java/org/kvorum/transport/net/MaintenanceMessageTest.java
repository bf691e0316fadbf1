// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.Replacement;

final class MaintenanceMessageTest {
    @ParameterizedTest
    @CsvSource({"WAITING, true, 300, false", "NONE, false, 0, true"})
    void theMaintenanceArrivesWithTheReport(
            MaintenanceStatus.Defragmentation step, boolean room, long delay, boolean coolingDown) {
        var maintenance = new MaintenanceStatus(step, room, delay, coolingDown);
        var report = new RepairReport(
                -1,
                RepairReport.State.HEALTHY,
                "",
                2,
                false,
                new RepairReport.Data(3, 4, true, 5),
                true,
                false,
                new RepairReport.Cluster(
                        -6,
                        7,
                        List.of(),
                        Map.of(-8L, new Replacement(true, 2, Instant.ofEpochSecond(9))),
                        Set.of(-10L)),
                maintenance);
        var json = JsonParser.parseString(RepairMessage.write(report)).getAsJsonObject();
        assertThat(RepairMessage.read(json)).isEqualTo(report);
    }
}
