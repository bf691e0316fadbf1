// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.RawStreams;

/** A client whose stream ends before GOAWAY logs in again at the stopping member, and loses that token. */
@Tag("full")
class GoAwayTest {
    @Test
    void streamsEndAfterGoAwayWhateverStopsTheMember(@TempDir Path directory) throws Exception {
        var seat = Seat.free(directory, "m");
        var url = URI.create(seat.clientUrl());
        try (var framework = KvorumFramework.start(seat).awaitReady()) {
            for (var name : List.of("org.kvorum.rpc", "org.kvorum.storage.bbolt", "org.kvorum.server")) {
                try (var streams = new RawStreams(url.getHost(), url.getPort())) {
                    framework.bundle(name).stop();
                    assertThat(streams.ending()).as(name).startsWith("GOAWAY");
                }
                framework.bundle(name).start();
                framework.awaitReady();
            }
            try (var streams = new RawStreams(url.getHost(), url.getPort())) {
                framework.context().getBundle(0).stop();
                assertThat(streams.ending()).as("the framework").startsWith("GOAWAY");
            }
        }
    }
}
