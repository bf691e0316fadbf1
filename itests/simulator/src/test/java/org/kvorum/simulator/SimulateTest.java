// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What {@code itests/gate} expects of an exhaustive search. */
final class SimulateTest {
    @ParameterizedTest
    @CsvSource({"--count=1, 3, 1", "--hours=0, 3, 0", "--count=4, 0, 4"})
    void onlyACompleteSearchSucceeds(String limit, int status, int done) {
        var output = new StringWriter();
        var command = new CommandLine(Simulate.class).setOut(new PrintWriter(output));
        assertThat(command.execute("--operator", "--backup", "--depth=1", "--from=1", limit))
                .isEqualTo(status);
        assertThat(output.toString()).contains(done + " of 4 sequences, 0 failed");
    }

    @Test
    void theSeedChangesOnlyTheOrder() {
        var search = new BackupSearch();
        assertThat(search.shuffled(1, 2))
                .isEqualTo(search.shuffled(1, 2))
                .isNotEqualTo(search.shuffled(2, 2))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(search.all(1), search.all(2)).toList());
    }
}
