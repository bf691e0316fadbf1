// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.settings.Setting;

/** A flag that is given twice has the value that {@code Set} of its type gives it in etcd 3.7.5. */
class RepeatedFlagsTest {
    static Stream<String> flags() {
        return Setting.all().stream().map(Setting::flag);
    }

    /** Returns two valid values. */
    private static List<String> values(Setting<?> setting) {
        var choices = List.copyOf(setting.choices());
        if (!choices.isEmpty()) {
            return List.of(choices.get(0), choices.get(choices.size() - 1));
        }
        return switch (setting.type()) {
            case TEXT, LIST, INT, UINT, UINT32 -> List.of("1", "2");
            case LEVEL -> List.of("debug", "error");
            case LEVELS -> List.of("a=debug", "b.c=warn");
            case V2_STAGE -> List.of("write-only", "write-only-skip-check");
            case BOOL -> List.of("true", "false");
            case DURATION -> List.of("1s", "2s");
            case URLS, ORIGINS -> List.of("http://a:1", "http://b:2");
            case GATES -> List.of("CompactHashCheck=true", "CompactHashCheck=false");
        };
    }

    private static Map<String, String> given(String flag, String... values) {
        return CommandLine.parse(Stream.of(values)
                        .map(value -> "--" + flag + "=" + value)
                        .toList())
                .given();
    }

    @ParameterizedTest
    @MethodSource("flags")
    void laterValueReplacesTheEarlierOne(String flag) {
        var values = values(Setting.named(flag).orElseThrow());

        assertThat(given(flag, values.get(0), values.get(1))).isEqualTo(given(flag, values.get(1)));
        assertThat(given(flag, values.get(1), values.get(0))).isEqualTo(given(flag, values.get(0)));
    }

    @ParameterizedTest
    @MethodSource("flags")
    void variableConflictsWithItsFlag(String flag) {
        var values = values(Setting.named(flag).orElseThrow());
        var variable = "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');

        assertThat(Variables.addTo(given(flag, values.get(0)), Map.of(variable, values.get(1)), new ArrayList<>()))
                .isEqualTo(variable);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            feature-gates      | InitialCorruptCheck=true | CompactHashCheck=true  | CompactHashCheck=true,InitialCorruptCheck=true
            feature-gates      | InitialCorruptCheck=true | ''                     | InitialCorruptCheck=true
            feature-gates      | AllAlpha=true            | CompactHashCheck=false | AllAlpha=true,CompactHashCheck=false
            feature-gates      | CompactHashCheck=false   | AllAlpha=true          | AllAlpha=true,CompactHashCheck=false
            feature-gates      | AllAlpha=true            | AllAlpha=false         | AllAlpha=true
            listen-client-urls | http://a:1               | ''                     | http://a:1
            listen-client-urls | ''                       | http://a:1             | http://a:1
            listen-client-urls | http://a:1,http://b:2    | http://a:1             | http://a:1,http://b:2
            listen-client-urls | http://a:1,http://b:2    | http://a:1,http://c:3  | http://a:1,http://c:3
            cors               | http://a:1               | *                      | *
            cors               | *                        | http://a:1             | http://a:1
            cipher-suites      | a,b                      | a                      | a
            log-outputs        | stderr                   | stdout                 | stdout
            """)
    void listsAndGatesAreCombinedAsInEtcd(String flag, String first, String second, String same) {
        assertThat(given(flag, first, second)).isEqualTo(given(flag, same));
    }
}
