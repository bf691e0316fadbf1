// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class EndpointSelectorTest {
    private static final Target A = Target.parse("a:1", 0, 0);
    private static final Target B = Target.parse("http://b:2", 0, 0);
    private static final Target C = Target.parse("[::1]:3", 0, 0);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);

    private EndpointSelector of(Target... targets) {
        return new EndpointSelector(List.of(targets), Duration.ofNanos(10), now::get, new Random(1));
    }

    @Test
    void endpointsTakeTurns() {
        var targets = of(A, B, C);
        assertThat(targets.next()).containsExactly(A, B, C);
        assertThat(targets.next()).containsExactly(B, C, A);
        assertThat(targets.next()).containsExactly(C, A, B);
        assertThat(targets.next()).containsExactly(A, B, C);
    }

    @Test
    void anUnreachableEndpointIsTheLastChoiceUntilTheDelayHasPassed() {
        var targets = of(A, B);
        assertThat(targets.failed(A)).isTrue();
        assertThat(targets.failed(A)).isFalse();
        assertThat(targets.next()).containsExactly(B, A);
        assertThat(targets.next()).containsExactly(B, A);
        now.addAndGet(10);
        assertThat(targets.next()).containsExactly(A, B);
        assertThat(targets.reached(A)).isTrue();
        assertThat(targets.reached(A)).isFalse();
    }

    @Test
    void priorityAndWeightOfTheRecordsCount() {
        var reserve = new Target("reserve", 1, 2, 100);
        var often = new Target("often", 1, 1, 3);
        var seldom = new Target("seldom", 1, 1, 1);
        var targets = of(reserve, often, seldom);
        var first = new ArrayList<Target>();
        for (int i = 0; i < 4_000; i++) {
            var order = targets.next();
            assertThat(order.get(2)).isEqualTo(reserve);
            first.add(order.get(0));
        }
        assertThat(first.stream().filter(often::equals).count()).isBetween(2_850L, 3_150L);
    }

    @Test
    void anEndpointNeedsAHostAndAPort() {
        assertThat(C.host()).isEqualTo("::1");
        assertThat(C).hasToString("[::1]:3");
        for (var text : List.of("", "a", "a:", ":1", "a:70000", "a b:1")) {
            assertThatThrownBy(() -> Target.parse(text, 0, 0)).hasMessageContaining("expected HOST:PORT");
        }
    }
}
