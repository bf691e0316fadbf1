// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;

class RecordCacheTest {
    @Test
    void recordsThatAreReadOnceDoNotReplaceOneThatIsReadAgain() {
        var cache = new RecordCache(8, 1 << 20);
        var frequent = Bytes.utf8("frequent");
        cache.offer(2, 0, frequent);
        cache.offer(2, 0, frequent);

        for (long revision = 3; revision < 100; revision++) {
            cache.offer(revision, 0, Bytes.utf8("rare"));
            assertThat(cache.get(revision, 0)).isNull();
        }

        assertThat(cache.get(2, 0)).isEqualTo(frequent);
    }
}
