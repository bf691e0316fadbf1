// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.utl.Outcome.fails;
import static org.kvorum.utl.Outcome.succeeds;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;

class ProgramTest {
    /** The engine of a plugin. */
    public static final class PluginEngine implements StorageEngine {
        @Override
        public String name() {
            return "plugged";
        }

        @Override
        public boolean durable() {
            return true;
        }

        @Override
        public Store open(StoreOptions options) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void findsTheComponentsOfPlugins(@TempDir Path directory) throws IOException {
        try (var jar = new JarOutputStream(Files.newOutputStream(directory.resolve("plugin.jar")))) {
            jar.putNextEntry(new JarEntry("OSGI-INF/engine.xml"));
            jar.write(("<service><provide interface=\"" + StorageEngine.class.getName() + "\"/></service>"
                            + "<implementation class=\"" + PluginEngine.class.getName() + "\"/>")
                    .getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(directory.resolve("invalid.jar"), "no jar");
        Files.writeString(
                Files.createDirectories(directory.resolve("member/kvorum")).resolve("engine"), "plugged\n");

        assertThat(fails(1, "check", "--data-dir", directory)).contains("plugged, which is not installed");
        assertThat(Outcome.of("check", "--data-dir", directory, "--plugins-dir", directory)
                        .output())
                .contains("kvorum/plugged is missing");
    }

    @Test
    void theScriptTellsTheSameVersion() throws IOException {
        assertThat(Files.readString(Path.of("../../../distro/bin/kvorumutl")))
                .contains("'"
                        + succeeds("version")
                                .replace(KvorumBuild.CURRENT.text(), "@BUILD@")
                                .replace("\n", "\\n") + "'");
    }

    @Test
    void everyCommandHasHelpThatFitsIntoATerminal() {
        var program = UtlCommands.tree();
        for (var name : program.names()) {
            var texts = new ArrayList<>(List.of(succeeds("help", name)));
            program.named(name)
                    .orElseThrow()
                    .children()
                    .forEach(child -> texts.add(succeeds(name, child.name(), "-h")));
            assertThat(texts).allSatisfy(text -> {
                assertThat(text).contains("Examples:", "kvorumutl " + name);
                assertThat(text.lines()).allMatch(line -> line.length() <= 110);
            });
        }
        assertThat(succeeds("completion", "bash")).contains("kvorumutl", "--to-revision");
    }
}
