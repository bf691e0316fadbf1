// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.SavedTexts;
import org.kvorum.text.TextFiles;

/** The limits and the audit policy, as people write them. */
final class SavedRulesTest {
    @Test
    void noFormIsMisread(@TempDir Path directory) throws Exception {
        SavedTexts.check(
                "limits",
                "{\"limits\": [\n{\"users\": [\"é\"], \"watches\": 1}\n]}\n",
                content -> Limits.parse("limits", TextFiles.decode("limits", content)));
        var file = directory.resolve("audit.json");
        SavedTexts.check(
                "audit.json",
                "{\"rules\": [\n{\"level\": \"all\", \"users\": [\"é\"]}\n]}\n",
                content -> AuditPolicy.parse(Files.write(file, content).toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\u201Ca\u201D]", "[\"a\"], \"users\": [\"b\"]", "[\"a\",]"})
    void aSlipIsRefusedWithItsLine(String users) {
        assertThatThrownBy(() -> Limits.parse("limits", "{\"limits\": [\n{\"watches\": 1, \"users\": " + users + "}]}"))
                .hasMessageStartingWith("limits: at line 2 ");
    }
}
