// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.server.settings.ReleaseVersion;

class StorageVersionsTest {
    private static String refusal(int from, int to, String required) {
        var request = new WireWriter(32).message(9900, test -> test.bytes(1, Bytes.utf8(required)));
        var log = List.of(
                new Entry(1, 1, EntryType.NORMAL, Bytes.EMPTY), new Entry(1, 2, EntryType.NORMAL, request.toBytes()));
        return StorageVersions.refusal(new ReleaseVersion(3, from), new ReleaseVersion(3, to), log)
                .orElse("");
    }

    @Test
    void downgradeIsRefusedIfTheWalHasNewerEntries() {
        assertThat(refusal(7, 6, "3.7.0"))
                .isEqualTo(
                        "cannot downgrade storage, WAL contains newer entries, as the target version (3.6.0) is lower"
                                + " than the version (3.7.0) detected from WAL logs");
        assertThat(refusal(7, 5, "3.5.0")).contains("lower than the version (3.6.0)");
        assertThat(refusal(7, 6, "3.6.0")).isEmpty();
        assertThat(refusal(5, 6, "3.7.0")).isEmpty();
    }
}
