// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.backup.Timeline;

final class ShipperStateTest {
    @ParameterizedTest
    @CsvSource({
        "SEARCHING, admitted, STANDING_BY",
        "SEARCHING, admitted writer, BEGINNING",
        "BEGINNING, admitted writer continues, WRITING",
        "WRITING, admitted writer, BEGINNING",
        "WRITING, admitted continues, STANDING_BY",
        "WRITING, admitted writer continues behind, SEARCHING",
        "WRITING, paused writer continues, PAUSED",
        "STANDING_BY, paused, PAUSED",
        "PAUSED, admitted writer continues, WRITING",
        "SEARCHING, unproven writer, SEARCHING",
        "SEARCHING, unproven overdue, REFUSED",
        "REFUSED, unproven writer, REFUSED",
        "REFUSED, admitted continues, STANDING_BY"
    })
    void pollDecidesTheNextState(ShipperState state, String facts, ShipperState next) {
        Lineage.Verdict verdict = switch (facts.split(" ", -1)[0]) {
            case "admitted" -> new Lineage.Admitted(Timeline.Origin.NEW, "", -1);
            case "paused" -> new Lineage.Blocked(ShipperState.PAUSED, "");
            default -> new Lineage.Unproven("");
        };
        var polled = new ShipperState.Facts(
                verdict,
                facts.contains("writer"),
                facts.contains("behind"),
                facts.contains("continues"),
                facts.contains("overdue"));
        assertThat(state.next(polled)).isEqualTo(next);
    }
}
