// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.settings.MemberSettings;
import org.kvorum.support.trust.TrustedPaths;

/** A file in place of the directory makes the listing fail, also for root. */
class PlatformTest {
    @TempDir
    private Path home;

    private Platform platform(Map<String, String> flags) throws IOException {
        var platform = new Platform(
                new Distribution(home, List.of(), List.of()), new MemberSettings(flags), new TrustedPaths(home));
        var unused = platform.settings(home.resolve("scratch"));
        return platform;
    }

    @Test
    void onlyAMissingDefaultDirectoryMeansNoConfigurations() throws IOException {
        assertThat(platform(Map.of()).listConfigurations()).isTrue();
        var misspelled = Map.of("config-dir", home.resolve("cnof").toString());
        assertThat(platform(misspelled).listConfigurations()).isFalse();
        Files.createFile(home.resolve("conf"));
        assertThat(platform(Map.of()).listConfigurations()).isFalse();
    }

    @Test
    void theConfigurationsAreUnknownUntilTheListingWorks() throws IOException {
        var conf = Files.createDirectory(home.resolve("conf"));
        var files = new ConfigurationFiles(conf, ".*");
        Files.delete(conf);
        assertThat(files.list()).isFalse();
        Files.createFile(conf);
        assertThat(files.list()).isFalse();

        Files.delete(conf);
        var file = Files.createFile(Files.createDirectory(conf).resolve("a.cfg"));
        assertThat(files.list()).isTrue();
        assertThat(files.changed()).containsExactly(file.toRealPath().toFile());
        assertThat(files.changed()).isEmpty();

        Files.writeString(file, "path = C:\\users");
        assertThat(files.list()).isFalse();
    }
}
