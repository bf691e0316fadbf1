// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class WordReaderTest {
    private final WordReader reader = new WordReader(List.of(
            Flag.flag("prefix", "").or('p'),
            Flag.text("write-out", "simple", "").or('w'),
            Flag.number("limit", 0, ""),
            Flag.of("endpoints", Kind.LIST, "a", "")));

    private ParsedWords read(String... words) {
        return reader.read(List.of(words));
    }

    @Test
    void flagsMayStandAnywhereBeforeDoubleDash() {
        ParsedWords words = read("key", "--prefix", "--limit", "-5", "-pwjson", "--", "--limit=x");
        assertThat(words.arguments()).containsExactly("key", "--limit=x");
        assertThat(words.values().is("prefix")).isTrue();
        assertThat(words.values().number("limit")).isEqualTo(-5);
        assertThat(words.values().text("write-out")).isEqualTo("json");
    }

    @Test
    void switchDoesNotTakeTheNextWord() {
        ParsedWords words = read("--prefix", "false");
        assertThat(words.values().is("prefix")).isTrue();
        assertThat(words.arguments()).containsExactly("false");
        assertThat(read("--prefix=F").values().is("prefix")).isFalse();
    }

    @Test
    void repeatedListFlagAddsToTheList() {
        assertThat(read("--endpoints=b,c", "--endpoints", "d").values().list("endpoints"))
                .containsExactly("b", "c", "d");
    }

    @Test
    void errorsNameTheFlag() {
        assertThatThrownBy(() -> read("--nonsense=1")).hasMessage("unknown flag: --nonsense");
        assertThatThrownBy(() -> read("--prefx")).hasMessage("unknown flag: --prefx, did you mean --prefix?");
        assertThatThrownBy(() -> read("-px")).hasMessage("unknown shorthand flag: 'x' in -x");
        assertThatThrownBy(() -> read("--limit")).hasMessage("flag needs an argument: --limit");
        assertThatThrownBy(() -> read("-w")).hasMessage("flag needs an argument: 'w' in -w");
        assertThatThrownBy(() -> read("--limit=x")).hasMessage("--limit must be a 64-bit integer, not \"x\"");
        assertThatThrownBy(() -> read("--prefix=x")).hasMessage("--prefix must be true or false, not \"x\"");
    }
}
