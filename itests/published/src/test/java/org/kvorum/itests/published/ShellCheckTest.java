// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Runs ShellCheck on each source file that has the shebang or the extension of a shell script. */
@Needs(Program.SHELLCHECK)
final class ShellCheckTest {
    /** Build results, Git's hooks, and the script of the Maven project. */
    private static final Set<String> EXEMPT = Set.of("target", ".git", "mvnw");

    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da|k)?sh\\b");

    @Test
    void noScriptHasAFinding() throws Exception {
        var scripts = scripts(BuiltBundle.ROOT);
        assertThat(scripts).contains("kvorum", ".ci/run", "distro/lib/java.sh", "itests/gate");

        var builder = new ProcessBuilder(Program.SHELLCHECK.path().toString(), "--format=gcc")
                .directory(BuiltBundle.ROOT.toFile())
                .redirectErrorStream(true);
        builder.command().addAll(scripts);
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
    }

    private static List<String> scripts(Path directory) throws IOException {
        var scripts = new ArrayList<String>();
        try (var entries = Files.newDirectoryStream(directory)) {
            for (var entry : entries) {
                if (EXEMPT.stream().anyMatch(entry::endsWith)) {
                    continue;
                }
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    scripts.addAll(scripts(entry));
                } else if (Files.isRegularFile(entry) && isScript(entry)) {
                    scripts.add(BuiltBundle.ROOT.relativize(entry).toString());
                }
            }
        }
        return scripts;
    }

    private static boolean isScript(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            var start = new String(in.readNBytes(80), StandardCharsets.ISO_8859_1);
            return SHEBANG.matcher(start).lookingAt() || file.toString().matches(".*\\.(ba)?sh");
        }
    }
}
