// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.SavedTexts;

/** The configuration file and the environment, as people write them. */
final class SavedYamlTest {
    private final List<Notice> notices = new ArrayList<>();

    @Test
    void noFormIsMisread() throws Exception {
        SavedTexts.check(
                "a.yml",
                "data-dir: données\n# é\nclient-transport-security:\n  client-cert-auth: true\n",
                content -> YamlFile.parse("a.yml", content, notices));
        assertThat(notices).isEmpty();
    }

    @Test
    void anIgnoredPartIsNamed() {
        YamlFile.parse("a.yml", "name: a\nname: b\n---\ndata-dir: c\n---\n".getBytes(StandardCharsets.UTF_8), notices);

        assertThat(notices)
                .extracting(Notice::fields)
                .containsExactly(
                        Map.of("path", "a.yml", "error", "line 1: name is repeated later"),
                        Map.of("path", "a.yml", "error", "line 4: it follows a line with ---"));
    }

    @Test
    void aCarriageReturnInAVariableIsNamed() {
        var run = (CommandLineAction.Run)
                new SettingsReader(new SystemHost()).read(List.of(), Map.of("ETCD_DATA_DIR", "a\r"));

        assertThat(run.notices())
                .anyMatch(notice -> notice.message().contains("carriage return")
                        && notice.fields().containsValue("ETCD_DATA_DIR"));
    }
}
