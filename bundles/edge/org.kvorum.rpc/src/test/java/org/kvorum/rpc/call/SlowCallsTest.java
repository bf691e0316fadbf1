// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.rpc.fake.FakeContext;

final class SlowCallsTest {
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration SECOND = Duration.ofSeconds(1);

    private long nanos;
    private final SlowCalls calls = new SlowCalls(Duration.ofMillis(100), () -> NOON, () -> nanos);

    @Test
    void keepsWhatIsKnownOfACall() {
        warn("a");

        assertThat(calls.latest())
                .containsExactly(new SlowRequest(
                        NOON.minus(SECOND),
                        SECOND,
                        "1.2.3.4:5",
                        PUT,
                        "key:\"a\" value_size:6 ",
                        request("a").length(),
                        7));
    }

    @Test
    void describesTenCallsASecondIfAllAreSlow() {
        nanos += Duration.ofHours(1).toNanos();
        for (int i = 1; i <= 100; i++) {
            warn("first " + i);
        }
        nanos += SECOND.toNanos();
        for (int i = 1; i <= 100; i++) {
            warn("second " + i);
        }

        assertThat(calls.latest().get(0).content()).contains("\"second 10\"");
        assertThat(calls.latest().get(10).content()).contains("\"first 50\"");
    }

    @Test
    void keepsACallWithAMalformedRequest() {
        var context = new FakeContext(Caller.process(), "1.2.3.4:5");
        calls.warn(PUT, context, SECOND.toNanos(), Bytes.of((byte) 0x0a, (byte) 0x7f), 0);

        assertThat(calls.latest()).extracting(SlowRequest::content).containsExactly("");
    }

    @Test
    void leavesOutTheStatusRequestsOfTheConsole() {
        for (var method : List.of(ApiMethod.STATUS, ApiMethod.INSPECT, ApiMethod.RANGE)) {
            calls.warn(method.path(), new FakeContext(Caller.process(), ""), SECOND.toNanos(), Bytes.EMPTY, 0);
        }
        calls.warn(
                ApiMethod.STATUS.path(),
                new FakeContext(Caller.process(), "1.2.3.4:5"),
                SECOND.toNanos(),
                Bytes.EMPTY,
                0);

        assertThat(calls.latest())
                .extracting(slow -> slow.method() + " " + slow.client())
                .containsExactly(ApiMethod.STATUS.path() + " 1.2.3.4:5", ApiMethod.RANGE.path() + " ");
    }

    private void warn(String key) {
        calls.warn(PUT, new FakeContext(Caller.process(), "1.2.3.4:5"), SECOND.toNanos(), request(key), 7);
    }

    private static Bytes request(String key) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8("secret"), 0, false, false, false).encode();
    }
}
