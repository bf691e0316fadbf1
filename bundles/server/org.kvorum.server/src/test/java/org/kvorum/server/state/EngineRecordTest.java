// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.member.StartException;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.storage.StoreDirectory;

final class EngineRecordTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final SystemEnvironment environment = new SystemEnvironment();

    @BeforeEach
    void makeMemberDirectory() throws IOException {
        Files.createDirectories(member());
    }

    @Test
    void usesTheFlagWithoutData() {
        assertThat(engine("xodus")).isEqualTo("xodus");
        assertThat(engine("memory")).isEqualTo("memory");
    }

    @Test
    void recordOverridesFlagAndStores() throws IOException {
        StoreDirectory.claim(member().resolve("xodus"), "xodus", 1);
        record().write("memory");
        assertThat(engine("xodus")).isEqualTo("memory");
        record().write("journal");
        assertThat(engine("xodus")).isEqualTo("journal");
        assertThat(member()).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void withoutARecordTheOnlyStoreOverridesTheFlag() throws IOException {
        StoreDirectory.claim(member().resolve("xodus-0000000000000007"), "xodus", 1);
        assertThat(engine("memory")).isEqualTo("xodus");
        StoreDirectory.claim(member().resolve("journal"), "journal", 3);
        assertThat(engine("journal")).isEqualTo("journal");
    }

    @Test
    void anEmptyRecordIsAnErrorWithAdvice() throws IOException {
        Files.writeString(member().resolve("engine"), "\n");
        assertThatThrownBy(() -> engine("xodus"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(member().resolve("engine").toString())
                .hasMessageContaining("write the name into it");
    }

    @Test
    void aFileInPlaceOfTheDataDirectoryIsNamedWithItsFlag() throws IOException {
        Files.delete(member());
        directory = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> engine("xodus"))
                .isInstanceOf(StartException.class)
                .hasMessage("cannot open --data-dir " + directory + ": " + member() + ": not a directory");
    }

    @Test
    void recognizesStoresOfOtherEnginesByNameOrMark() throws IOException {
        record().write("xodus");
        StoreDirectory.claim(member().resolve("xodus-0000000000000007"), "xodus", 1);
        StoreDirectory.claim(member().resolve("journal"), "journal", 1);
        for (var name : List.of("wal", "snap", "plain", "plain-0000000000000abc", "plain-abc", "mine")) {
            Files.createDirectories(member().resolve(name));
        }
        assertThat(record().directoriesOfOthers("xodus", List.of("memory", "plain", "xodus")))
                .containsExactly("journal", "plain", "plain-0000000000000abc");
    }

    private Path member() {
        return directory.resolve("member/kvorum");
    }

    private EngineRecord record() {
        return new EngineRecord(environment.disk(), member());
    }

    private String engine(String flag) {
        return EngineRecord.engineOf(
                environment.disk(),
                new MemberSettings(Map.of("name", "m", "data-dir", directory.toString(), "storage-engine", flag)));
    }
}
