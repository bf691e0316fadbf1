// SPDX-License-Identifier: Apache-2.0
package org.kvorum.failpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.FailPoint;

class GofailTest {
    private final Gofail driver = new Gofail();

    @Test
    void nothingHappensWithoutATerm() {
        assertThat(driver.failure(FailPoint.BEFORE_COMMIT)).isNull();
        assertThat(driver.get("beforeCommit")).isEqualTo("\n");
        assertThat(driver.get("beforeCommit/count")).isEqualTo("0\n");
    }

    @Test
    void returnsTheErrorAndCounts() {
        driver.setAll("defragdbFail=return(\"no space\");beforeCommit=sleep(1)");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isEqualTo("no space");
        assertThat(driver.failure(FailPoint.BEFORE_COMMIT)).isNull();
        assertThat(driver.get("defragdbFail/count")).isEqualTo("1\n");
        assertThat(driver.get(""))
                .startsWith("afterCommit=\nafterIsMemberExist=\n")
                .contains("defragdbFail=return(\"no space\")\n");
        driver.setAll("defragdbFail=off");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isNull();
    }

    @Test
    void partsFollowEachOther() {
        driver.setAll("defragdbFail=2*return(\"a\")->1*return(\"b\")");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isEqualTo("a");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isEqualTo("a");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isEqualTo("b");
        assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isNull();
    }

    @Test
    void happensWithItsProbability() {
        driver.setAll("defragdbFail=30%return");
        int count = 0;
        for (int i = 0; i < 10_000; i++) {
            count += driver.failure(FailPoint.DEFRAGDB_FAIL) == null ? 0 : 1;
        }
        assertThat(count).isBetween(2_500, 3_500);
    }

    @Test
    void pausesForADuration() {
        driver.setAll("beforeCommit=sleep(\"50ms\")");
        long begun = System.nanoTime();
        driver.failure(FailPoint.BEFORE_COMMIT);
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofMillis(49));
    }

    @Test
    void aTermIsInEffectWhenTheResponseArrives() throws IOException {
        var server = driver.listen("127.0.0.1:0");
        try {
            for (int i = 1000; i < 2000; i++) {
                try (var socket = new Socket()) {
                    socket.connect(server.getAddress());
                    var request = "PUT /defragdbFail HTTP/1.0\r\nContent-Length: 14\r\n\r\nreturn(\"" + i + "\")";
                    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                    assertThat(socket.getInputStream().read()).isEqualTo('H');
                    assertThat(driver.failure(FailPoint.DEFRAGDB_FAIL)).isEqualTo(String.valueOf(i));
                }
            }
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "beforeCommit",
                "beforeLunch=panic",
                "beforeCommit=explode",
                "beforeCommit=sleep(soon)",
                "beforeCommit=2*"
            })
    void refusesInvalidTerms(String terms) {
        assertThatThrownBy(() -> driver.setAll(terms)).isInstanceOf(IllegalArgumentException.class);
    }
}
