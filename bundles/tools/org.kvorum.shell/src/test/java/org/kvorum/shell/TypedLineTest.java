// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TypedLineTest {
    @Test
    void quotesCountOnlyAroundAWholeWord() {
        assertThat(read("put 'a \"b' \"c \\\" \\\\ \\n\" '' it's {\"x\":1} --f='a b' '|'"))
                .isEqualTo("<put,a \"b,c \" \\ \\n,,it's,{\"x\":1},--f=a b,|>");
    }

    @Test
    void operatorsCountOnlyAsWords() {
        assertThat(read("put a|b c;d>e #f | grep 'x | put y' ; put g h > file # put i"))
                .isEqualTo("<put,a|b,c;d>e,#f> | grep 'x | put y' ; <put,g,h> > file");
    }

    @Test
    void blocksAndArgumentsOfOthersAreLeftToGogo() {
        assertThat(read("echo put a")).isEqualTo("echo put a");
        assertThat(read("f = { echo ; put a b }")).isEqualTo("f = { echo ; put a b }");
    }

    @Test
    void wrongQuotesAreRefused() {
        assertThatThrownBy(() -> read("put k 'a")).hasMessage("the closing quote ' is missing");
        assertThatThrownBy(() -> read("put k \"a\":1")).hasMessageStartingWith("a space must follow the closing quote");
    }

    @Test
    void theJobOfAnotherShellIsReadAgainUnlessItHasVariables() {
        assertThat(TypedLine.argumentsOf("put", "kvorum:put null {\"x\":\"$y\"}"))
                .hasValue(List.of("null", "{\"x\":\"$y\"}"));
        assertThat(TypedLine.argumentsOf("put", "put $key v")).isEmpty();
        assertThat(TypedLine.argumentsOf("put", "put k (get other)")).isEmpty();
        assertThat(TypedLine.argumentsOf("put", "put a | put b")).isEmpty();
    }

    private static String read(String line) {
        return TypedLine.replace(line, "put"::equals, words -> "<" + String.join(",", words) + ">")
                .strip();
    }
}
