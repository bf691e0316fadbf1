// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.Setting;

/** Each flag and each feature gate of a member is declared once, and all other code uses that declaration. */
final class FlagsTest {
    private static final Set<String> DECLARATIONS = Set.of("Setting.java", "FeatureGate.java");

    /** These programs have flags of their own, some with the same names. */
    private static final Set<String> OTHER_PROGRAMS =
            Set.of("org.kvorum.cli", "org.kvorum.ctl", "org.kvorum.proxy", "org.kvorum.utl");

    /** A plugin cannot use {@code Setting}, which is internal. */
    private static final Pattern OF_A_PLUGIN = Pattern.compile("request\\.flag\\(\"([^\"]*)\"");

    /** A string that is one name. The keys of log lines are etcd's, and do not count. */
    private static final Pattern NAME = Pattern.compile("(?<!addKeyValue\\(|request\\.flag\\()\"[\\w-]+\"");

    @Test
    void noCodeNamesAFlagOrAGateByAString() throws IOException {
        var found = new ArrayList<String>();
        for (var bundle : Bundle.all()) {
            for (var source : OTHER_PROGRAMS.contains(bundle.name()) ? List.<SourceFile>of() : bundle.sources()) {
                var file = String.valueOf(source.path().getFileName());
                if (!DECLARATIONS.contains(file)) {
                    var text = Files.readString(source.path());
                    namesIn(text).forEach(name -> found.add(file + ": " + name));
                    assertThat(OF_A_PLUGIN.matcher(text).results())
                            .as(file)
                            .allMatch(flag -> Setting.named(flag.group(1)).isPresent());
                }
            }
        }
        assertThat(found).as("use the constants of Setting and FeatureGate").isEmpty();
    }

    @Test
    void theCheckFindsFlagsAndGates() {
        assertThat(namesIn("f(\"data-dir\", \"LeaseCheckpoint\", \"no-flag\").addKeyValue(\"wal-dir\", 1)"))
                .containsExactly("data-dir", "LeaseCheckpoint");
    }

    /** Flags of one word, such as {@code name}, are too common to look for. */
    private static List<String> namesIn(String code) {
        return NAME.matcher(code)
                .results()
                .map(MatchResult::group)
                .map(quoted -> quoted.substring(1, quoted.length() - 1))
                .filter(name -> (name.contains("-") && Setting.named(name).isPresent())
                        || Stream.of(FeatureGate.values())
                                .anyMatch(gate -> gate.key().equals(name)))
                .toList();
    }
}
