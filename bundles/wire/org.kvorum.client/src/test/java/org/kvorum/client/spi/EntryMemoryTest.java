// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.KvEntry;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.client.rpc.Messages;

class EntryMemoryTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 500, 1 << 20})
    void anEntryKeepsOnlyItsOwnBytes(int valueBytes) {
        var sent = new KvEntry(Bytes.utf8("key"), Bytes.wrap(new byte[valueBytes]), 2, 3, 2, 0);
        var encoded = Messages.encode(sent);

        var entry = Messages.entry(encoded.concat(encoded).slice(0, encoded.length()));

        assertThat(entry).isEqualTo(sent);
        assertThat(Backing.array(entry.key()).length).isEqualTo(3);
        assertThat(Backing.array(entry.value()).length).isEqualTo(valueBytes);
    }
}
