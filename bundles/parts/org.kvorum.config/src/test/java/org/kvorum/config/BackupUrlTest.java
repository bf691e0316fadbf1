// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupUrlTest {
    private final SettingsReader reader = new SettingsReader(new FakeHost(Map.of()));

    @ParameterizedTest
    @ValueSource(
            strings = {"file:///var/lib/kvorum@m1", "s3://b/p?endpoint=http://127.0.0.1:9000&region=r", "my+store://x"})
    void accepts(String url) {
        assertThat(reader.read(List.of("--backup-to", url), Map.of())).isInstanceOf(CommandLineAction.Run.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/backup", "file:/mnt", "s3://", "s3://b/%zz"})
    void refusesWhatIsNoUrl(String url) {
        assertThat(reader.read(List.of("--backup-to", url), Map.of())).isInstanceOf(CommandLineAction.Refusal.class);
    }

    @Test
    void refusesAPrivateKeyWithoutLoggingIt() {
        assertThat(reader.read(List.of("--backup-recipients", "age1a,AGE-SECRET-KEY-1HUNTER2"), Map.of()))
                .isInstanceOf(CommandLineAction.Refusal.class)
                .asString()
                .contains("requires public keys")
                .doesNotContain("HUNTER2");
    }

    /** The log repeats all arguments, also those that have no effect. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--backup-to=s3://id:hunter2@b --backup-to=s3://b",
                "-backup-to s3://id:hunter2@b --backup-to=",
                "--backup-recipients AGE-SECRET-KEY-1HUNTER2 --backup-recipients age1a",
                "--auto-repair true --backup-to s3://id:hunter2@b",
                "--name --backup-recipients=AGE-SECRET-KEY-1HUNTER2"
            })
    void refusesASecretInAnArgumentThatIsNotUsed(String words) {
        assertThat(reader.read(List.of(words.split(" ", -1)), Map.of()))
                .isInstanceOf(CommandLineAction.Refusal.class)
                .asString()
                .doesNotContainIgnoringCase("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://id:hunter2@b/p",
                "s3://id:a/hunter2@b",
                "s3://b?endpoint=http://id:hunter2@host",
                "s3://b?endpoint=http://id:hunter2%40host",
                "s3://b?region=r&SecretAccessKey=hunter2"
            })
    void refusesCredentialsWithoutLoggingThem(String url) {
        assertThat(List.of(
                        reader.read(List.of("--backup-to", url), Map.of()),
                        reader.read(List.of(), Map.of("ETCD_BACKUP_TO", url))))
                .allSatisfy(outcome -> assertThat(outcome)
                        .isInstanceOf(CommandLineAction.Refusal.class)
                        .asString()
                        .contains("must not contain credentials")
                        .doesNotContain("hunter2"));
        assertThatThrownBy(() -> reader.read(Map.of("backup-to", url)))
                .hasMessageContaining("must not contain credentials")
                .hasMessageNotContaining("hunter2");
    }
}
