// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that no workflow gives the signing key to a build. */
final class SigningTest {
    private static final Pattern JOB = Pattern.compile("(?m)^(?=  [\\w-]+:$)");
    private static final Pattern SECRET = Pattern.compile("\\bsecrets(\\.\\w|[:\\[)])");

    @Test
    void onlyAJobWithoutTheSourcesHasSecrets() throws Exception {
        var jobs = new ArrayList<String>();
        try (var workflows = Files.newDirectoryStream(BuiltBundle.ROOT.resolve(".github/workflows"))) {
            for (var workflow : workflows) {
                JOB.splitAsStream(Files.readString(workflow))
                        .filter(SECRET.asPredicate())
                        .forEach(jobs::add);
            }
        }
        assertThat(jobs).hasSize(1);
        assertThat(jobs.get(0))
                .contains("environment: release\n", "sparse-checkout: /distro/sign\n")
                .doesNotContain("mvn")
                .doesNotContainPattern("uses: (?!actions/(checkout|download-artifact|upload-artifact)@)");
    }
}
