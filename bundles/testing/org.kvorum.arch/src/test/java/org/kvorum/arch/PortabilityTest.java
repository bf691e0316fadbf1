// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class PortabilityTest {
    private static final Pattern NOT_PORTABLE = Pattern.compile(
            "asFileAttribute|ATOMIC_MOVE|\\bFileLock\\b|[cC]hannel\\.(tryLock|lock)\\(|FileChannel\\.open\\((dir|parent)\\w*[,)]");

    /** The bundle {@code tls} depends on no other one, and checks the file system itself. */
    @Test
    void locksRenamesDirectorySyncsAndPermissionsHaveOneImplementation() {
        assertThat(Bundle.all().stream()
                        .filter(bundle -> !bundle.layer().equals("testing"))
                        .flatMap(bundle -> bundle.sources().stream())
                        .filter(source -> NOT_PORTABLE.matcher(source.code()).find())
                        .map(source -> String.valueOf(source.path().getFileName())))
                .containsExactlyInAnyOrder("PortableFiles.java", "SelfSigned.java");
    }
}
