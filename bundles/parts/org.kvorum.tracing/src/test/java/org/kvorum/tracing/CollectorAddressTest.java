// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms in "gRPC Name Resolution", doc/naming.md of gRPC. */
final class CollectorAddressTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            otel:4317                  | http://otel:4317      | ''
            [::1]:4317                 | http://[::1]:4317     | ''
            dns:4317                   | http://dns:4317       | ''
            unix:4317                  | http://unix:4317      | ''
            https://otel/v1            | https://otel:443      | ''
            http://otel_1:4317/        | http://otel_1:4317    | ''
            dns:///otel:4317           | http://otel:4317      | ''
            dns:otel:4317              | http://otel:4317      | ''
            dns:///otel                | http://otel:443       | ''
            dns://127.0.0.1:5353/o.t:1 | http://o.t:1          | 127.0.0.1:5353
            passthrough:///otel:4317   | http://otel:4317      | ''
            unix:///run/otel.sock      | unix:///run/otel.sock | ''
            unix:otel.sock             | unix:otel.sock        | ''
            """)
    void takesTargetNamesAndUrls(String text, String endpoint, String nameServer) {
        assertThat(CollectorAddress.parse(text)).isEqualTo(new CollectorAddress(endpoint, nameServer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "dns:///", "xds:///otel", "otel:99999", "dns://a:b/otel:1", "unix-abstract:otel"})
    void refusesOthers(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> CollectorAddress.parse(text));
    }
}
