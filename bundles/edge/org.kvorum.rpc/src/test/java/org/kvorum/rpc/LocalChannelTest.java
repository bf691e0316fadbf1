// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.ApiMethod;

final class LocalChannelTest {
    @Test
    void refusesCallsAfterItIsClosed() {
        var local = new LocalChannel(
                call -> {
                    throw new AssertionError("no call arrives");
                },
                Runnable::run,
                Long.MAX_VALUE);

        local.close();

        assertThat(LocalCall.of(local, ApiMethod.PUT, List.of()).end)
                .isCompletedWithValue("UNAVAILABLE: etcdserver: server stopped");
    }
}
