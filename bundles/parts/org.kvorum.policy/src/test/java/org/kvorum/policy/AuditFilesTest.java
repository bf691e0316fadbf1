// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void startsANewFileWhenOneIsFull() throws IOException {
        var policy = new AuditPolicy(List.of(), false, 1, 3);
        try (var file = new AuditFile(directory.resolve("audit").toString(), policy)) {
            for (int i = 0; i < 12; i++) {
                file.write("k".repeat(300_000));
            }
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("audit", "audit.1", "audit.2");
        assertThat(Files.readAllLines(directory.resolve("audit"))).hasSize(3);
    }

    @Test
    void refusesInvalidPolicies() {
        assertThatThrownBy(() -> AuditPolicy.parse("nonsense"))
                .hasMessage("--audit-policy: \"nonsense\" is neither none, writes or all, nor a file");
        assertThatThrownBy(() -> AuditPolicy.parse(file("policy", "{\"rule\": []}")))
                .hasMessageContaining("unknown name \"rule\"");
        assertThatThrownBy(() -> AuditPolicy.parse(file("policy", "{\"rules\": [{\"level\": \"some\"}]}")))
                .hasMessageContaining("is \"some\"");
    }

    private String file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content).toString();
    }
}
