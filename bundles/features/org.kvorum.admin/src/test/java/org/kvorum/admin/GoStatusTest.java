// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;

class GoStatusTest {
    @Test
    void saysWhyThereIsNoConnection() {
        var error = new KvorumException(ErrorCode.UNREACHABLE, "db:2379: lookup db: no such host");

        assertThat(GoStatus.told(error)).isEqualTo("context deadline exceeded: db:2379: lookup db: no such host");
        assertThat(GoStatus.full(error)).endsWith("\"transport: Error while dialing: lookup db: no such host\"");
        assertThat(GoStatus.full(new KvorumException(ErrorCode.DEADLINE_EXCEEDED)))
                .isEqualTo("rpc error: code = DeadlineExceeded desc = context deadline exceeded");
    }
}
