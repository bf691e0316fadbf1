// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Unusual settings, with the recorded results of a real etcd. */
class RecordedSettingsTest {
    private static final SettingsReader READER = new SettingsReader(new FakeHost(Map.of()));
    private static final Map<String, Object> DEFAULTS = READER.dump(FakeHost.settings());

    static Stream<Arguments> flags() {
        return recorded("flags.txt");
    }

    static Stream<Arguments> yaml() {
        return recorded("yaml.txt");
    }

    private static Stream<Arguments> recorded(String file) {
        try (var in = Objects.requireNonNull(RecordedSettingsTest.class.getResourceAsStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("#"))
                            .map(line -> line.split(" => ", 2))
                            .map(parts -> Arguments.of(parts[0], parts[1]))
                            .toList()
                            .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("flags")
    void flagsHaveTheSameMeaningAsInEtcd(String arguments, String expected) {
        assertThat(meaning(READER.read(List.of(arguments.split(" ")), Map.of()), expected))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("yaml")
    void filesHaveTheSameMeaningAsInEtcd(String text, String expected) {
        assertThat(meaning(FakeHost.yamlOutcome(text.replace("\\n", "\n")), expected))
                .isEqualTo(expected);
    }

    private static String meaning(CommandLineAction outcome, String expected) {
        if (!(outcome instanceof CommandLineAction.Run run)) {
            return "refused";
        }
        var dump = READER.dump(run.settings());
        if (expected.contains("=")) {
            var flag = expected.substring(0, expected.indexOf('='));
            return flag + "=" + text(Objects.requireNonNull(dump.get(flag)));
        }
        dump.remove("config-file");
        dump.entrySet().removeIf(setting -> setting.getValue().equals(DEFAULTS.get(setting.getKey())));
        return dump.isEmpty() ? "defaults" : dump.toString();
    }

    private static String text(Object value) {
        return value instanceof Collection<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : String.valueOf(value);
    }
}
