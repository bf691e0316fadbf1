// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.env.system.SystemEnvironment;

final class EventFileTest {
    private static final MemberEvent REPAIR = new MemberEvent(
            Instant.ofEpochSecond(1, 2), MemberEvent.REPAIR, "defragment", "two\nlines\tand a tab", true);

    @TempDir
    Path directory;

    private EventFile open() {
        return new EventFile(new SystemEnvironment().disk(), directory);
    }

    private static MemberEvent compaction(long millis) {
        return new MemberEvent(Instant.ofEpochMilli(millis), "compaction", "", "x", false);
    }

    @Test
    void eventsSurviveARestartAndAreNotRepeated() {
        var first = open();
        first.add(REPAIR);
        first.sync();

        var second = open();
        second.add(compaction(5));
        second.add(REPAIR);
        second.sync();

        var third = open();
        third.sync();
        assertThat(third.events()).containsExactly(REPAIR, compaction(5));
    }

    @Test
    void frequentEventsDoNotDisplaceRareOnes() {
        var log = open();
        log.add(REPAIR);
        for (int i = 1; i <= 60; i++) {
            log.add(compaction(i));
        }
        assertThat(log.events()).hasSize(51).startsWith(REPAIR, compaction(11)).endsWith(compaction(60));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "+1000000000-01-01T00:00:00Z\twarn\trepair\tx\tfar"})
    void aCorruptFileIsReplaced(String content) throws IOException {
        Files.writeString(directory.resolve("events"), content);
        var first = open();
        first.add(REPAIR);
        first.sync();

        var second = open();
        second.sync();
        assertThat(second.events()).containsExactly(REPAIR);
    }
}
