// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;

final class RequestBytesTest {
    @Test
    void aLoginIsChargedItsPlaceInTheQueueAndItsDecodedText() {
        assertThat(RequestBytes.of("etcdserverpb.Auth/Authenticate", Bytes.EMPTY))
                .isGreaterThan(500);
        assertThat(RequestBytes.of("etcdserverpb.Auth/Authenticate", Bytes.wrap(new byte[10_000])))
                .isGreaterThan(30_000);
    }

    @Test
    void onlyARequestThatWaitsIsChargedWholeRegions() {
        var large = Bytes.wrap(new byte[530_000]);
        assertThat(RequestBytes.of("etcdserverpb.KV/Put", large)).isLessThan(540_000);
        assertThat(RequestBytes.of("v3lockpb.Lock/Lock", large)).isGreaterThan(5 << 20);
    }
}
