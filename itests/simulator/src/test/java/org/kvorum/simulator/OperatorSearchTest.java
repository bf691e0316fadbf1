// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.transport.LogDigest;

/** A shallow part of {@code simulate --operator}. */
final class OperatorSearchTest {
    private final Search search = new OperatorSearch(Sabotage.NONE);

    @Test
    void noSingleActionDoesHarm() {
        assertThat(failures(search.all(2))).isEmpty();
    }

    @Test
    @Tag("full")
    void noTwoActionsOnDisksDoHarm() {
        var onDisks = search.all(3).filter(sequence -> sequence.stream()
                .allMatch(action -> action.matches("(bootstrap|write|earlier|empty|other) .*")));
        assertThat(failures(Stream.concat(onDisks, search.random(1, 10).limit(20))))
                .isEmpty();
    }

    /** Both histories have had the same number of elections. Raft cannot tell them apart, but the digests can. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logWithTheSameTermsAndOtherEntriesIsKept(boolean withoutDigests) {
        var blind = new Sabotage() {
            @Override
            public MemberExtensionFactory onRepair(MemberExtensionFactory repairs) {
                return Mutant.answers(
                        repairs,
                        (method, response) -> withoutDigests && method.equals("logDigest")
                                ? response.thenApply(log -> LogDigest.NONE)
                                : response);
            }
        };
        var sequences = Stream.of("m1", "m2", "m3")
                .map(first -> List.of(
                        "bootstrap kvorum",
                        "snapshot all",
                        "stop all",
                        "start all",
                        "write few",
                        "earlier all",
                        "write few",
                        "original " + first));
        var violations = sequences
                .flatMap(sequence -> new OperatorSearch(blind).check(sequence).stream())
                .toList();
        assertThat(!violations.isEmpty()).as("%s", violations).isEqualTo(withoutDigests);
    }

    private List<String> failures(Stream<List<String>> sequences) {
        return sequences.flatMap(sequence -> search.failure(sequence).stream()).toList();
    }
}
