// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/** What is derived from the table of flags. {@code -Dkvorum.rewrite} writes the reference page. */
final class SettingTableTest {
    private static final Path PAGE = Path.of("../../../docs/reference/flags.md");

    @Test
    void everyDefaultIsValidAndNormalized() {
        for (var setting : Setting.all()) {
            var text = FlagSyntax.normalize(setting, FlagSyntax.defaultOf(setting));

            assertThat(new MemberSettings(Map.of(setting.flag(), text)))
                    .as("%s", setting)
                    .isEqualTo(MemberSettings.DEFAULTS);
        }
    }

    @Test
    void aGateHasItsDefaultUnlessItIsSet() {
        var settings = FakeHost.settings("--feature-gates=LeaseCheckpoint=true,FastLeaseKeepAlive=false");

        assertThat(FeatureGate.values())
                .filteredOn(settings::enabled)
                .containsExactly(FeatureGate.LEASE_CHECKPOINT, FeatureGate.TXN_MODE_WRITE_WITH_SHARED_BUFFER);
    }

    @Test
    void theStageThatDropsV2KeysReachesTheMember() {
        assertThat(FakeHost.settings("--v2-deprecation=write-only-skip-check").get(Setting.V2_DEPRECATION))
                .isEqualTo("write-only-skip-check");
    }

    @Test
    void theReferencePageIsCurrent() throws IOException {
        if (System.getProperty("kvorum.rewrite") != null) {
            Files.writeString(PAGE, page());
        }
        assertThat(Files.readString(PAGE))
                .as("%s; to write it, run this test with -Dkvorum.rewrite", PAGE)
                .isEqualTo(page());
    }

    private static String page() {
        var page = new StringBuilder("""
                # Flags

                <!-- SettingTableTest writes this page from Setting and FeatureGate. -->

                These are the flags of a member. [Configuration](../operate/configuration.md) says how to set them.
                A *live* flag may [change while the member runs](../operate/configuration.md#change-settings-at-run-time).
                """);
        Setting.Group group = null;
        for (var setting : Setting.configurable().stream()
                .sorted(Comparator.comparing(Setting::group))
                .toList()) {
            if (setting.group() != group) {
                group = setting.group();
                page.append("\n## " + group.title() + "\n\n| flag | type | default | effect |\n|---|---|---|---|\n");
            }
            var type = setting.type().word() + (setting.isLive() ? ", live" : "");
            page.append(row(setting.toString(), type, FlagSyntax.defaultOf(setting), setting.help()));
        }
        page.append("\n## Feature gates\n\n| gate | stage | default | effect |\n|---|---|---|---|\n");
        for (var gate : FeatureGate.values()) {
            page.append(row(gate.key(), gate.stage().name(), String.valueOf(gate.byDefault()), gate.help()));
        }
        return page.toString();
    }

    private static String row(String name, String kind, String byDefault, String help) {
        var shown = byDefault.isEmpty() ? "" : "`" + byDefault + "`";
        return "| `" + name + "` | " + kind + " | " + shown + " | "
                + help.replace("|", "\\|").replace("*", "\\*") + " |\n";
    }
}
