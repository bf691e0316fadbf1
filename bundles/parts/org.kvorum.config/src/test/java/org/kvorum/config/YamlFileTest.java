// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.config.FakeHost.read;
import static org.kvorum.config.FakeHost.refusal;
import static org.kvorum.config.FakeHost.yaml;
import static org.kvorum.config.FakeHost.yamlOutcome;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.settings.Setting;

class YamlFileTest {
    @Test
    void aFileOverridesFlagsAndVariables() {
        var config = yaml("name: s1\nheartbeat-interval: 50\nsomething-else: 1\n");

        assertThat(config.text(Setting.NAME)).isEqualTo("s1");
        assertThat(config.get(Setting.HEARTBEAT_INTERVAL)).isEqualTo(50);
        assertThat(config.get(Setting.MAX_WALS)).isEqualTo(5);
        assertThat(config.text(Setting.INITIAL_CLUSTER)).isEqualTo("s1=http://localhost:2380");
    }

    @Test
    void durationsAreWholeNanoseconds() {
        assertThat(yaml("grpc-keepalive-interval: 5000000000").get(Setting.GRPC_KEEPALIVE_INTERVAL))
                .isEqualTo(Duration.ofSeconds(5));
        assertThat(refusal(yamlOutcome("grpc-keepalive-interval: 5s")))
                .isEqualTo("invalid value 5s for grpc-keepalive-interval: it must be an integer number of"
                        + " nanoseconds, without quotes and unit");
    }

    @Test
    void transportSecurityAndSocketsAreMaps() {
        var config = yaml("""
                client-transport-security:
                  cert-file: c.pem
                  client-cert-auth: true
                  allowed-hostname: [a, b]
                peer-transport-security: {cert-file: p.pem, allowed-cn: [x], auto-tls: true}
                socket-options: {reuse-port: true}
                cert-file: unheard
                raft-read-timeout: 9000000000
                """);

        assertThat(config.text(Setting.CERT_FILE)).isEqualTo("c.pem");
        assertThat(config.get(Setting.CLIENT_CERT_AUTH)).isTrue();
        assertThat(config.get(Setting.CLIENT_CERT_ALLOWED_HOSTNAME)).containsExactly("a", "b");
        assertThat(config.text(Setting.PEER_CERT_FILE)).isEqualTo("p.pem");
        assertThat(config.text(Setting.PEER_CERT_ALLOWED_CN)).isEqualTo("x");
        assertThat(config.get(Setting.PEER_AUTO_TLS)).isTrue();
        assertThat(config.get(Setting.SOCKET_REUSE_PORT)).isTrue();
        assertThat(config.get(Setting.RAFT_READ_TIMEOUT)).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void listsAndJsonAreParsed() {
        var config = yaml(
                "{\"log-outputs\": [\"stderr\", \"a.log\"], \"cipher-suites\": [\"TLS_AES_128_GCM_SHA256\"], \"pre-vote\": false,"
                        + " \"listen-client-urls\": \"http://127.0.0.1:1,http://127.0.0.1:2\"}");

        assertThat(config.get(Setting.LOG_OUTPUTS)).containsExactly("stderr", "a.log");
        assertThat(config.text(Setting.CIPHER_SUITES)).isEqualTo("TLS_AES_128_GCM_SHA256");
        assertThat(config.get(Setting.PRE_VOTE)).isFalse();
        assertThat(config.get(Setting.LISTEN_CLIENT_URLS)).hasSize(2);
    }

    @Test
    void brokenAndMissingFilesAreRefused() {
        assertThat(refusal(yamlOutcome("a: [")))
                .startsWith("error converting YAML to JSON: ")
                .doesNotContain("\n");
        assertThat(refusal(yamlOutcome("name: a\n\tdata-dir: b")))
                .startsWith("error converting YAML to JSON: line 2: found character '\\t(TAB)'");
        assertThat(refusal(yamlOutcome("- a"))).isEqualTo("the file must contain a YAML mapping (in /etc/etcd.yml)");
        assertThat(refusal(yamlOutcome("initial-cluster-state: old")))
                .isEqualTo("invalid value old for initial-cluster-state: invalid value (expected new or existing)");
        assertThat(refusal(read(Map.of("ETCD_CONFIG_FILE", "nowhere")))).startsWith("open nowhere: ");
    }

    @Test
    void aSecurityKeyInAWrongPlaceIsRefused() {
        var places = List.of("", "client-transport-security/", "peer-transport-security/");
        for (var setting : Setting.all()) {
            var path = setting.yamlPath();
            var value = setting.byDefault() instanceof Boolean ? "true" : "x";
            var names = List.of(setting.flag(), path.substring(path.indexOf('/') + 1));
            for (var place : places) {
                for (var name : setting.group() == Setting.Group.SECURITY ? names : List.<String>of()) {
                    boolean known = Setting.all().stream()
                            .anyMatch(other -> other.yamlPath().equals(place + name));
                    if (!known && !name.isEmpty()) {
                        assertThat(refusal(yamlOutcome(place.replace("/", ":\n  ") + name + ": " + value)))
                                .startsWith(place + name + " in /etc/etcd.yml would have no effect: ");
                    }
                }
            }
        }
        assertThat(refusal(yamlOutcome("client-cert-auth: true")))
                .endsWith("write client-cert-auth indented below client-transport-security, or write client-cert-auth"
                        + " indented below peer-transport-security");
        assertThat(refusal(yamlOutcome("peer-transport-security:"))).contains("it is empty");
        assertThat(yaml("client-cert-auth: false\ntrusted-ca-file:").get(Setting.CLIENT_CERT_AUTH))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF"})
    void theEncodingsOfEditorsGiveTheSameSettings(Charset encoding, String mark) {
        for (var lineEnd : List.of("\n", "\r\n")) {
            var text = mark + String.join(lineEnd, "# café", "data-dir: données ", "name: a");

            assertThat(YamlFile.parse("k.yml", text.getBytes(encoding), new ArrayList<>()))
                    .isEqualTo(Map.of("data-dir", "données", "name", "a"));
        }
    }

    @Test
    void anotherEncodingIsRefusedWithItsLine() {
        var content = "name: a\n# café\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> YamlFile.parse("k.yml", content, new ArrayList<>()))
                .hasMessage("k.yml: line 2 is not valid UTF-8; save the file in that encoding");
    }

    @Test
    void anEmptyFileMeansDefaults() {
        assertThat(yaml("").text(Setting.NAME)).isEqualTo("default");
    }
}
