// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.config.FakeHost.read;
import static org.kvorum.config.FakeHost.refusal;
import static org.kvorum.config.FakeHost.settings;
import static org.kvorum.config.FakeHost.warnings;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.settings.Setting;

class SettingsTest {
    @Test
    void environmentVariablesSetFlags() {
        var config = settings(read(Map.of("ETCD_NAME", "a", "ETCD_UNSAFE_NO_FSYNC", "1", "ETCD_MAX_WALS", "")));

        assertThat(config.text(Setting.NAME)).isEqualTo("a");
        assertThat(config.get(Setting.UNSAFE_NO_FSYNC)).isTrue();
        assertThat(config.get(Setting.MAX_WALS)).isEqualTo(5);
    }

    @Test
    void aVariableAndAFlagForTheSameSettingConflict() {
        assertThat(refusal(read(Map.of("ETCD_NAME", "a"), "--name=b")))
                .startsWith("conflicting environment variable is shadowed by corresponding command-line flag");
    }

    @Test
    void unknownVariablesAreWarnedAbout() {
        var outcome = read(Map.of("ETCD_VERIFY", "all", "ETCD_UNSUPPORTED_ARCH", "arm", "HOME", "/"), "--data-dir=d");

        assertThat(warnings(outcome))
                .containsExactly("unrecognized environment variable{environment-variable=ETCD_VERIFY=***}");
    }

    @Test
    void aBadVariableIsRefused() {
        assertThat(refusal(read(Map.of("ETCD_MAX_WALS", "x"))))
                .isEqualTo(
                        "invalid value \"x\" for ETCD_MAX_WALS: parse error (expected a non-negative 64-bit integer without a unit, such as 5)");
    }

    @Test
    void dataDirAndInitialClusterDependOnTheName() {
        var config = settings("--name=a", "--initial-advertise-peer-urls=http://h:1,http://h:2");

        assertThat(config.text(Setting.DATA_DIR)).isEqualTo("a.etcd");
        assertThat(config.text(Setting.INITIAL_CLUSTER)).isEqualTo("a=http://h:1,a=http://h:2");
    }

    @Test
    void aMemberWithAWildcardAddressAdvertisesItsDefaultRoute() {
        var config = settings("--name=a", "--listen-peer-urls=http://0.0.0.0:4");

        assertThat(config.text(Setting.INITIAL_ADVERTISE_PEER_URLS)).isEqualTo("http://10.1.2.3:4");
        assertThat(config.text(Setting.INITIAL_CLUSTER)).isEqualTo("a=http://10.1.2.3:4");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--listen-client-urls=http://127.0.0.1:1|--advertise-client-urls is required when --listen-client-urls is set explicitly",
                "--listen-peer-urls=http://foo.bar:1|expected IP in URL for binding (http://foo.bar:1)",
                "--heartbeat-interval=0|--heartbeat-interval must be >0 (set to 0ms)",
                "--heartbeat-interval=201|--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[201ms]",
                "--election-timeout=50001|--election-timeout[50001ms] is too long, and should be set less than 50000ms",
                "--auto-compaction-mode=x|unknown auto-compaction-mode \"x\"",
                "--auto-compaction-retention=x|error parsing CompactionRetention: invalid value \"x\"",
                "--compact-hash-check-time=0s|--compact-hash-check-time must be >0 (set to 0s)",
                "--logger=x|unknown logger option \"x\"",
                "--log-outputs=|--log-outputs must not be empty: omit it, or specify stderr, stdout or files",
                "--cipher-suites=TLS_A|unexpected TLS cipher suite \"TLS_A\"",
                "--enable-log-rotation|--enable-log-rotation requires one file in --log-outputs",
                "--tls-min-version=TLS1.0|unexpected TLS version \"TLS1.0\"",
                "--feature-gates=LeaseCheckpointPersist=true|enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint",
                "--discovery-token=x|both --discovery-endpoints and --discovery-token must be set",
                "--restore-if-empty|--restore-if-empty requires --backup-to",
                "x|\"x\" is not a valid flag"
            })
    void contradictionsAreRefused(String arg, String reason) {
        assertThat(refusal(read(Map.of(), arg)).replaceFirst(" \\(expected .*", ""))
                .isEqualTo(reason);
    }

    @Test
    void restoreAtTheStartNeedsTheRepair() {
        assertThat(refusal(read(Map.of(), "--restore-if-empty", "--backup-to=file:///backup")))
                .startsWith("--restore-if-empty requires --auto-repair");
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:1",
        "http://127.0.0.1:1",
        "http://[::1]:1",
        "http://[fe80::1%25eth0]:1",
        "https://0.0.0.0:1",
        "unix://socket",
        "unixs:///run/a.sock"
    })
    void membersBindToAddressesLocalhostAndSockets(String url) {
        assertThat(settings("--listen-peer-urls=" + url).get(Setting.LISTEN_PEER_URLS))
                .containsExactly(url);
    }

    @Test
    void refusesSeveralWaysToBootstrap() {
        assertThat(refusal(read(Map.of(), "--initial-cluster=a=http://a:1", "--discovery-srv=example.org")))
                .startsWith("multiple discovery or bootstrap flags are set.");
        assertThat(settings("--discovery-srv=example.org").text(Setting.INITIAL_CLUSTER))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--name=a,static",
        "--discovery-srv=example.org,dns",
        "--discovery-endpoints=http://a:1 --discovery-token=t,etcd",
        "--discovery-srv=example.org --discovery-mode=oracle,oracle"
    })
    void theDiscoveryModeDependsOnOtherFlagsUnlessItIsSet(String args, String mode) {
        assertThat(settings(args.split(" ")).text(Setting.DISCOVERY_MODE)).isEqualTo(mode);
    }

    @Test
    void flagsWithoutEffectAreLoggedInOneLine() {
        var outcome = read(Map.of(), "--data-dir=d", "--max-snapshots=3", "--bcrypt-cost=10", "--v=3");

        assertThat(warnings(outcome))
                .containsExactly(
                        "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8{}",
                        "ignoring flags that are no longer supported{flags=[--v]}");
    }

    @ParameterizedTest
    @CsvSource({
        "write-only-skip-check,write-only-skip-check,keys of the v2 store are discarded.{}",
        "gone,write-only,ignoring user input.{}"
    })
    void theLogShowsTheEffectOfV2Deprecation(String given, String effective, String warning) {
        var flag = "--v2-deprecation=" + given;

        assertThat(new SettingsReader(new FakeHost(Map.of())).dump(settings(flag)))
                .containsEntry("v2-deprecation", effective);
        assertThat(warnings(read(Map.of(), "--data-dir=d", flag)))
                .singleElement()
                .asString()
                .endsWith(warning);
    }

    @Test
    void theDumpIsTypedAndContainsNoSecrets() {
        var reader = new SettingsReader(new FakeHost(Map.of()));
        var dump = reader.dump(settings("--snapshot-catchup-entries=1000", "--discovery-password=p", "--pre-vote=0"));

        assertThat(dump)
                .containsEntry("snapshot-catchup-entries", 1000L)
                .containsEntry("pre-vote", false)
                .containsEntry("heartbeat-interval", "100ms")
                .containsEntry("election-timeout", "1s")
                .containsEntry("compact-hash-check-time", "1m0s")
                .containsEntry("quota-backend-bytes", 2147483648L)
                .containsEntry("listen-client-urls", List.of("http://localhost:2379"))
                .containsEntry("discovery-password", "***")
                .doesNotContainKey("v");
    }

    @Test
    void collectiveFeatureGatesAreExpanded() {
        assertThat(settings("--feature-gates=AllBeta=false,FastLeaseKeepAlive=true")
                        .get(Setting.FEATURE_GATES))
                .containsExactly("FastLeaseKeepAlive=true", "TxnModeWriteWithSharedBuffer=false");
    }
}
