// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shallow {@link BackupSearch}, and longer sequences that have failed. */
@Tag("full")
final class BackupSearchTest {
    private final Search search = new BackupSearch();

    @Test
    void everySingleAction() {
        assertThat(search.all(2).flatMap(sequence -> search.failure(sequence).stream()))
                .isEmpty();
    }

    @Test
    void everyPairOfActionsWithOneVoter() {
        assertThat(search.all(3)
                        .filter(sequence -> !sequence.contains("three members"))
                        .filter(Sample::has)
                        .flatMap(sequence -> search.failure(sequence).stream()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "one member,write,earlier disks",
                "one member,target denied,write,earlier disks",
                "one member,write,target denied,restore without bump,write,write,compact",
                "one member,write,target denied,earlier disks,write,write,compact",
                "three members,target bare,empty disks,target mounted",
                "learner,cut off,write",
                "restore-if-empty,target bare,empty disks",
                "learner,cut off,write many,reconnect",
                "restore-if-empty,target missing,empty disks"
            })
    void sequence(String actions) {
        assertThat(search.check(List.of(actions.split(",")))).isEmpty();
    }
}
