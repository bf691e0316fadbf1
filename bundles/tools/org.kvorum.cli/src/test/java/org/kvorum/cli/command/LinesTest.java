// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;
import org.kvorum.cli.CommandFailure;

final class LinesTest {
    @Test
    void splitsAtAsciiWhiteSpace() {
        assertThat(Lines.words("")).isEmpty();
        assertThat(Lines.words(" a\tb\nc\013d\fe\r f\034g ")).containsExactly("a", "b", "c", "d", "e", "f\034g");
        assertThat(Lines.words("a\"b c\" d\\ e'")).containsExactly("a\"b", "c\"", "d\\", "e'");
    }

    @Test
    void decodesOnlyDoubleQuotes() {
        assertThat(Lines.words("\"a \\\"\\t\\\\\"'b \\t\\'c '' \"\""))
                .containsExactly("a \"\t\\", "b \\t\\", "c", "", "");
        assertThatExceptionOfType(CommandFailure.class)
                .isThrownBy(() -> Lines.words("\"\\q\""))
                .matches(failure -> failure.code() == CommandFailure.INVALID_INPUT);
    }

    @Test
    void skipsQuotesThatAreNotClosed() {
        assertThat(Lines.words("'a \"b\\\" c\\")).containsExactly("a", "b\\\"", "c\\");
    }

    @Test
    void splitsLongLines() {
        assertThat(Lines.words('"' + "\\t".repeat(500_000) + '"')).containsExactly("\t".repeat(500_000));
    }
}
