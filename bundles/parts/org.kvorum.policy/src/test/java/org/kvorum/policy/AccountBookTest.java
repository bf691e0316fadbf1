// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.Usage;
import org.kvorum.api.telemetry.Metrics;

final class AccountBookTest {
    private final AccountBook<String> book = new AccountBook<>(
            "prefix",
            name -> name,
            name -> name,
            Metrics.none(),
            Metrics.none().counter("", "").with());

    private void call(String name) {
        book.of(name).call(() -> 0, ApiMethod.PUT, true);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theBusiestNamesReplaceThoseThatWereBusyOnce(long seed) {
        var random = new Random(seed);
        for (int i = 0; i < 200_000; i++) {
            call("old" + i % 100);
        }
        for (var round : List.of("a", "b", "c")) {
            var before = book.usage().toList();
            for (int i = 0; i < 20_000; i++) {
                call(random.nextBoolean() ? round + random.nextInt(10) : "rare" + random.nextInt());
            }

            assertThat(Usage.between(before, book.usage().toList())
                            .filter(usage -> usage.name().matches(round + "\\d")))
                    .hasSize(10)
                    .allMatch(usage -> usage.requests() > 850);
            assertThat(book.usage()).hasSize(101);
        }
    }

    @Test
    void aNameWithAnOpenWatchKeepsItsAccount() {
        var watching = book.of("watching");
        watching.openWatch();
        for (int i = 0; i < 10_000; i++) {
            call("name" + i / 20);
        }

        assertThat(book.usage()).map(Usage::name).contains("watching", "name499");
    }

    @Test
    void aNameWithALimitKeepsItsAccount() {
        book.limit(name -> name.startsWith("limited") ? new Limit(1000, 0, 0, 0, 0, 0, 0) : Limit.NONE);
        var first = book.of("limited early");
        for (int i = 0; i < 10_000; i++) {
            call("name" + i / 20);
        }
        call("limited late");

        assertThat(book.of("limited early")).isSameAs(first);
        assertThat(book.usage()).contains(new Usage(false, "limited late", 1, 0, 0));
    }
}
