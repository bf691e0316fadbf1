// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;

/** Taking a corruption back must not cause another one. Each file here has two meta pages and one data page. */
final class CorruptionTest {
    private final Corruption lostMeta = new Corruption(
            Corruption.Kind.LOST_WRITE, Database.FILE, Bytes.wrap(pages(1, 2, 3)), Bytes.wrap(pages(0, 2, 3)));

    @Test
    void aMetaPageReturnsWithThePagesThatAFailedCommitHasReused() {
        assertThat(lostMeta.reverted(pages(0, 2, 4))).isEqualTo(pages(1, 2, 3));
    }

    @Test
    void aLaterCommitStays() {
        assertThat(lostMeta.reverted(pages(5, 2, 4))).isEqualTo(pages(5, 2, 4));
        assertThat(lostMeta.reverted(pages(0, 5, 4))).isEqualTo(pages(1, 5, 4));
    }

    private static byte[] pages(int... firstBytes) {
        var file = new byte[firstBytes.length * Database.PAGE_BYTES];
        for (int i = 0; i < firstBytes.length; i++) {
            file[i * Database.PAGE_BYTES] = (byte) firstBytes[i];
        }
        return file;
    }
}
