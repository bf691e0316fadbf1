// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RowsTest {
    @Test
    void aTableFitsTheTerminal() {
        var rows = new Rows("name", "detail").add("a", "one two three four five six seven");

        assertThat(rows.table(0)).hasLineCount(2);
        assertThat(rows.table(30)).isEqualTo("name  detail\na     one two three four five\n      six seven\n");
        assertThat(rows.table(22))
                .isEqualTo("name    a\ndetail  one two three\n        four five six\n        seven\n");
    }

    private final Rows rows = new Rows("name", "db size").add("a", 5).add("longer", 1234567L);

    @Test
    void tableAlignsNumbersToTheRight() {
        assertThat(rows.table()).isEqualTo("""
                name    db size
                a             5
                longer  1234567
                """);
    }

    @Test
    void jsonKeepsTheTypesOfTheCells() {
        assertThat(rows.json()).isEqualTo("""
                [{"name":"a","db_size":5},{"name":"longer","db_size":1234567}]
                """);
    }

    @Test
    void optionsMayStandAnywhere() {
        var words = new Arguments(List.of("log", "--count", "3", "--json", "--member=n1"));

        assertThat(words.json()).isTrue();
        assertThat(words.member()).contains("n1");
        assertThat(words.next("state")).isEqualTo("log");
        assertThat(words.number("--count", 20)).isEqualTo(3);
        words.end();
    }

    @Test
    void unexpectedWordsAreRefused() {
        var words = new Arguments(List.of("log", "now"));
        assertThat(words.next("")).isEqualTo("log");

        assertThatThrownBy(words::end).hasMessage("unexpected argument now");
        assertThatThrownBy(() -> new Arguments(List.of("--count", "x")).number("--count", 1))
                .hasMessage("--count must be an integer, not \"x\"");
        assertThatThrownBy(() -> new Arguments(List.of("--member"))).hasMessage("--member requires a value");
    }

    @Test
    void memberCommandsPrintATableByDefault() {
        assertThat(KvorumctlRun.styled(List.of("member", "list"))).endsWith("-w", "table");
        assertThat(KvorumctlRun.styled(List.of("member", "list", "-w", "simple")))
                .endsWith("-w", "simple");
        assertThat(KvorumctlRun.styled(List.of("member", "list", "--json"))).endsWith("-w", "json");
        assertThat(KvorumctlRun.styled(List.of("get", "member"))).containsExactly("get", "member");
    }

    @Test
    void wordsAfterDoubleDashAreNoOptions() {
        var put = List.of("put", "--", "--json", "--member=n1");

        assertThat(KvorumctlRun.styled(put)).isEqualTo(put);
        assertThat(KvorumctlRun.styled(List.of("get", "--json", "--", "--json")))
                .containsExactly("get", "-w", "json", "--", "--json");
        var words = new ArrayList<>(put);
        assertThat(Arguments.option(words, "--member")).isEmpty();
        assertThat(words).isEqualTo(put);
    }

    @Test
    void memberOptionHasTwoForms() {
        for (var form : List.of(List.of("get", "a", "--member", "n1"), List.of("get", "--member=n1", "a"))) {
            var words = new ArrayList<>(form);

            assertThat(Arguments.option(words, "--member")).contains("n1");
            assertThat(words).containsExactly("get", "a");
        }
    }
}
