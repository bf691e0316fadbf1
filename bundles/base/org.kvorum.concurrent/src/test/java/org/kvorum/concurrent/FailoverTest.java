// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailoverTest {
    private final List<String> tried = new ArrayList<>();

    @Test
    void stopsAtTheFirstAddressThatWorks() {
        assertThat(Failover.first(List.of("refused", "timed out", "open", "unused"), this::connect))
                .isCompletedWithValue("open");
        assertThat(tried).containsExactly("refused", "timed out", "open");
    }

    @ParameterizedTest
    @CsvSource({"refused,refused,true", "refused,timed out,false", "timed out,refused,false"})
    void aServerRefusesOnlyIfAllItsAddressesDo(String first, String second, boolean refuses) {
        var failure = Failover.first(List.of(first, second), this::connect).exceptionNow();
        assertThat(Failover.isRefusal(failure)).isEqualTo(refuses);
    }

    private CompletableFuture<String> connect(String address) {
        tried.add(address);
        return address.equals("open")
                ? CompletableFuture.completedFuture(address)
                : CompletableFuture.failedFuture(new ConnectException("Connection " + address));
    }
}
