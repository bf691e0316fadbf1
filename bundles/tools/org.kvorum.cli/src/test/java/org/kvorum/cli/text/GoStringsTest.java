// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.FlagValue;
import org.kvorum.text.HumanSize;

class GoStringsTest {
    @Test
    void invalidUtf8IsQuotedAsBytes() {
        ByteString bytes = ByteString.copyFrom(new byte[] {'a', (byte) 0xff, 0, '\n', (byte) 0xc3, (byte) 0xa9});
        assertThat(GoQuote.quote(bytes)).isEqualTo("\"a\\xff\\x00\\né\"");
    }

    @Test
    void quotedTextIsUnquotedToTheSame() {
        String text = "a\"\\\t\u0007\u2028é😀";
        assertThat(GoUnquote.unquote(GoQuote.quote(text))).isEqualTo(text);
    }

    @Test
    void formatsSizesLikeGoHumanize() {
        assertThat(HumanSize.of(9)).isEqualTo("9 B");
        assertThat(HumanSize.of(20_480)).isEqualTo("20 kB");
        assertThat(HumanSize.of(1_500_000)).isEqualTo("1.5 MB");
        assertThat(HumanSize.of(2_147_483_648L)).isEqualTo("2.1 GB");
    }

    @Test
    void numbersBeyond64BitsAreRefused() {
        assertThatThrownBy(() -> FlagValue.read(Flag.number("limit", 0, ""), "99999999999999999999"))
                .hasMessage("--limit must be a 64-bit integer, not \"99999999999999999999\"");
    }
}
