// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.telemetry.Metrics;

final class LimitRulesTest {
    private static final String REACHED = "etcdserver: limit reached: ";

    @Test
    void ratesFollowTheTimeAndRenewalsHaveTheirOwn() {
        var now = new AtomicLong();
        var book = new AccountBook<String>(
                "user",
                name -> name,
                name -> name,
                Metrics.none(),
                Metrics.none().counter("", "").with());
        book.limit(name -> new Limit(2, 0, 0, 0, 0, 0, 0));
        book.of("a").call(now::get, ApiMethod.PUT, true);
        book.of("a").call(now::get, ApiMethod.PUT, true);

        assertThatThrownBy(() -> book.of("a").call(now::get, ApiMethod.PUT, true))
                .hasMessage(REACHED + "user \"a\" is limited to 2 requests per second: try again in 500ms");
        book.of("a").call(now::get, ApiMethod.LEASE_KEEP_ALIVE, true);
        book.of("b").call(now::get, ApiMethod.PUT, true);
        now.addAndGet(500_000_000);
        book.of("a").call(now::get, ApiMethod.PUT, true);
    }

    @Test
    void invalidRulesAreExplained() {
        Map.of(
                        "{\"users\": [\"a\"], \"keys\": 1}",
                        "limits.json: [keys] can only be limited for \"prefixes\"",
                        "{\"keys\": 1}",
                        "either \"users\" or \"prefixes\"",
                        "{\"users\": [\"a\"], \"watches\": 0}",
                        "a positive integer",
                        "{\"users\": \"a\"}",
                        "\"users\" must be a list in square brackets, but is \"a\"",
                        "{\"prefixes\": [\"a\"], \"storedBytes\": \"5MB\"}",
                        "\"storedBytes\" must be a positive integer",
                        "{\"users\": [\"a\"], \"watches\": 1.5}",
                        "\"watches\" must be a positive integer",
                        "{\"users\": [\"a\"]},",
                        "a trailing comma",
                        "{",
                        "not valid JSON",
                        "{\"users\": [\"a\", \"a\"]}",
                        "two rules",
                        "{\"user\": [\"a\"]}",
                        "unknown name \"user\"")
                .forEach((rule, text) -> assertThatThrownBy(
                                () -> Limits.parse("limits.json", "{\"limits\": [" + rule + "]}"))
                        .hasMessageContaining(text));
    }
}
