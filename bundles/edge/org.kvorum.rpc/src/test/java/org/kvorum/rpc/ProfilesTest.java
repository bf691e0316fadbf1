// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import jdk.jfr.Recording;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.rpc.fake.FakeMember;

@Tag("full")
final class ProfilesTest {
    private final EdgeFixture edge = new EdgeFixture(new FakeMember(), Map.of("enable-pprof", "true"));

    @AfterEach
    void close() {
        edge.close();
    }

    private static HttpResponse<String> get(EdgeFixture edge, String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + edge.port + "/debug/pprof/" + path))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString(ISO_8859_1));
    }

    @Test
    void showsTheThreadsAndTheClassesOnTheHeap() throws Exception {
        assertThat(get(edge, "").body()).contains("/debug/pprof/heap");
        assertThat(get(edge, "goroutine").body()).contains("java.lang.Thread.State");
        assertThat(get(edge, "heap").body()).contains("java.lang.String");
        assertThat(get(edge, "unheard-of").statusCode()).isEqualTo(404);
    }

    @Test
    void returnsAFlightRecording() throws Exception {
        var recording = get(edge, "profile?seconds=1");
        assertThat(recording.statusCode()).isEqualTo(200);
        assertThat(recording.body()).startsWith("FLR\0");
        for (var seconds : new String[] {"0", "601", "abc", ""}) {
            assertThat(get(edge, "profile?seconds=" + seconds).statusCode()).isEqualTo(400);
        }
    }

    @Test
    void isOffByDefault() throws Exception {
        try (var other = new EdgeFixture()) {
            assertThat(get(other, "heap").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void withholdsTheEventsOfAnotherRecording() throws Exception {
        try (var other = new Recording()) {
            other.enable("jdk.InitialEnvironmentVariable");
            other.start();
            assertThat(get(edge, "profile?seconds=1").statusCode()).isEqualTo(409);
        }
    }
}
