// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.config.FakeHost.read;
import static org.kvorum.config.FakeHost.refusal;
import static org.kvorum.config.FakeHost.settings;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.settings.Setting;

class CommandLineTest {
    @Test
    void flagsTakeOneDashOrTwoAndAnEqualsSignOrNone() {
        var config = settings("-name=a", "--data-dir", "d", "-heartbeat-interval", "50", "--election-timeout=500");

        assertThat(config.text(Setting.NAME)).isEqualTo("a");
        assertThat(config.text(Setting.DATA_DIR)).isEqualTo("d");
        assertThat(config.get(Setting.HEARTBEAT_INTERVAL)).isEqualTo(50);
        assertThat(config.get(Setting.ELECTION_TIMEOUT)).isEqualTo(500);
    }

    @Test
    void theLastOfRepeatedFlagsCounts() {
        assertThat(settings("--name=a", "--name", "b").text(Setting.NAME)).isEqualTo("b");
    }

    @Test
    void booleansStandAloneAndNeverTakeTheNextArgument() {
        assertThat(settings("--unsafe-no-fsync").get(Setting.UNSAFE_NO_FSYNC)).isTrue();
        assertThat(settings("--pre-vote=F").get(Setting.PRE_VOTE)).isFalse();
        assertThat(refusal(read(Map.of(), "--pre-vote", "false"))).isEqualTo("\"false\" is not a valid flag");
    }

    @ParameterizedTest
    @CsvSource({
        "100ms,100000000",
        "1m30s,90000000000",
        "1µs,1000",
        "1us,1000",
        "1.5s,1500000000",
        "0,0",
        "2h0m0s,7200000000000"
    })
    void durationsBecomeNanoseconds(String text, long nanos) {
        assertThat(settings("--warning-apply-duration=" + text)
                        .get(Setting.WARNING_APPLY_DURATION)
                        .toNanos())
                .isEqualTo(nanos);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--frob|flag provided but not defined: -frob",
                "--frob=1|flag provided but not defined: -frob",
                "--experimental-anything=1|flag provided but not defined: -experimental-anything",
                "--discovery=1|flag provided but not defined: -discovery",
                "--name|flag needs an argument: -name",
                "---name|bad flag syntax: ---name",
                "-=x|bad flag syntax: -=x",
                "--heartbeat-interval=x|invalid value \"x\" for flag -heartbeat-interval: parse error",
                "--heartbeat-interval=-1|invalid value \"-1\" for flag -heartbeat-interval: parse error",
                "--max-concurrent-streams=4294967296|invalid value \"4294967296\" for flag -max-concurrent-streams: value out of range",
                "--warning-apply-duration=5|invalid value \"5\" for flag -warning-apply-duration: parse error",
                "--pre-vote=maybe|invalid boolean value \"maybe\" for -pre-vote: parse error",
                "--initial-cluster-state=foo|invalid value \"foo\" for flag -initial-cluster-state: invalid value",
                "--listen-client-urls=foo|invalid value \"foo\" for flag -listen-client-urls: URL scheme must be http, https, unix, or unixs: foo",
                "--listen-client-urls=http://a|invalid value \"http://a\" for flag -listen-client-urls: URL address does not have the form \"host:port\": http://a",
                "--listen-client-urls=http://a:1/b|invalid value \"http://a:1/b\" for flag -listen-client-urls: URL must not contain a path: http://a:1/b",
                "--log-level=x|invalid value \"x\" for flag -log-level: unrecognized level: \"x\"",
                "--feature-gates=Nope=true|invalid value \"Nope=true\" for flag -feature-gates: unrecognized feature gate: Nope"
            })
    void errorsHaveEtcdsTexts(String arg, String reason) {
        assertThat(misuse(arg).replaceFirst("\ndid you mean .*| \\(expected .*", ""))
                .isEqualTo(reason);
    }

    private static String misuse(String arg) {
        return ((CommandLineAction.Misuse) read(Map.of(), arg)).reason();
    }

    @ParameterizedTest
    @CsvSource({
        "data-dri,data-dir",
        "data_dir,data-dir",
        "Auto-Repair,auto-repair",
        "listen-client-url,listen-client-urls",
        "experimental-compaction-batch-limit,compaction-batch-limit"
    })
    void aTypoIsFollowedByTheNearestFlag(String typed, String flag) {
        assertThat(misuse("--" + typed + "=1"))
                .isEqualTo("flag provided but not defined: -" + typed + "\ndid you mean --" + flag + "?");
    }

    @Test
    void aTypoInAVariableOrInAFileIsFollowedByTheNearestName() {
        var variable = (CommandLineAction.Run) read(Map.of("ETCD_DATADIR", "d"));
        var file = (CommandLineAction.Run)
                FakeHost.yamlOutcome("data_dir: d\nproxy: 'off'\npeer-transport-security:\n  certfile: c");

        assertThat(variable.notices())
                .anyMatch(notice ->
                        "did you mean ETCD_DATA_DIR?".equals(notice.fields().get("hint")));
        assertThat(file.notices())
                .filteredOn(notice -> notice.fields().containsKey("key"))
                .map(notice -> notice.fields().get("hint"))
                .containsExactly("did you mean data-dir?", "did you mean cert-file?");
    }

    @Test
    void everyValueThatDoesNotParseSaysWhatIsExpected() {
        for (var setting : Setting.configurable()) {
            if (setting.type() != Setting.Type.LIST
                    && (setting.type() != Setting.Type.TEXT
                            || !setting.choices().isEmpty())) {
                assertThat(misuse(setting + "=?")).containsPattern(" \\(expected \\S.*\\)$");
            }
        }
        for (var flag : new String[] {
            "auto-compaction-mode", "auto-compaction-retention", "log-format", "logger", "tls-min-version"
        }) {
            assertThat(refusal(read(Map.of(), "--" + flag + "=?"))).contains(" (expected ");
        }
        assertThat(refusal(FakeHost.yamlOutcome("log-level: loud")))
                .endsWith("(expected debug, info, warn, error, panic or fatal)");
    }

    @Test
    void helpBeginsWithExamplesThatWorkAndThenHasKvorumsFlags() {
        var help = HelpText.flags();
        var common = help.substring(0, help.indexOf("All flags"))
                .lines()
                .filter(line -> line.startsWith("  --"))
                .map(String::strip);

        assertThat(HelpText.usage()).contains("kvorum [flags]").doesNotContain("  etcd ");
        assertThat(help).containsSubsequence("Examples:", "Common flags", "Kvorum: continuous backup:", "\nMember:");
        assertThat(settings(common.toArray(String[]::new)).get(Setting.AUTO_REPAIR))
                .isTrue();
    }

    @Test
    void helpAndVersionOverrideLaterArguments() {
        assertThat(read(Map.of(), "-h")).isEqualTo(new CommandLineAction.Help());
        assertThat(read(Map.of(), "--name", "a", "--help", "--frob")).isEqualTo(new CommandLineAction.Help());
        assertThat(read(Map.of(), "--version")).isEqualTo(new CommandLineAction.Version());
        assertThat(read(Map.of(), "--version=false")).isInstanceOf(CommandLineAction.Run.class);
    }

    @Test
    void helpContainsEveryFlag() {
        var help = HelpText.flags();

        for (var setting : Setting.configurable()) {
            assertThat(help).contains("\n" + setting.group().title() + ":\n", "  --" + setting.flag() + " '");
        }
    }

    @Test
    void urlsAreSortedAndNotRepeated() {
        assertThat(settings(
                                "--listen-client-urls=http://127.0.0.1:2, http://127.0.0.1:1,http://127.0.0.1:2",
                                "--advertise-client-urls=http://a:1")
                        .get(Setting.LISTEN_CLIENT_URLS))
                .containsExactly("http://127.0.0.1:1", "http://127.0.0.1:2");
    }

    @Test
    void everyFlagHasAValue() {
        var config = settings();

        assertThat(config.values()).hasSizeGreaterThan(125);
        assertThat(config.text(Setting.LISTEN_CLIENT_URLS)).isEqualTo("http://localhost:2379");
        assertThat(config.text(Setting.DATA_DIR)).isEqualTo("default.etcd");
        assertThat(config.text(Setting.INITIAL_CLUSTER)).isEqualTo("default=http://localhost:2380");
        assertThat(config.get(Setting.MAX_CONCURRENT_STREAMS)).isEqualTo(4294967295L);
        assertThat(config.get(Setting.GRPC_KEEPALIVE_INTERVAL)).isEqualTo(java.time.Duration.ofHours(2));
        assertThat(config.text(Setting.STORAGE_ENGINE)).isEqualTo("bbolt");
    }
}
