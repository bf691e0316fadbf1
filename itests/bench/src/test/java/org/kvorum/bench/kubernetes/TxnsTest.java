// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.bench.load.Wire;
import org.kvorum.bench.load.WireReader;

class TxnsTest {

    private static final Contents CONTENTS = new Contents();

    private static WireReader reader(ByteBuf message) {
        return new WireReader().reset(message, 0, message.readableBytes());
    }

    /** Returns a reader in the message that these field numbers lead to. */
    private static WireReader at(ByteBuf message, int... path) {
        WireReader reader = reader(message);
        for (int field : path) {
            assertThat(reader.find(field)).as("field %d", field).isTrue();
            reader.enter(reader);
        }
        return reader;
    }

    @ParameterizedTest
    @CsvSource({"0, false, 2", "300, false, 2", "300, true, 3"})
    void aWriteComparesTheModRevisionAndElseReads(long modRevision, boolean deletes, int operation) {
        StoredObject pod = new StoredObject(Resource.PODS, 1);
        pod.modRevision = modRevision;
        ByteBuf txn = Unpooled.buffer();
        Txns.write(txn, CONTENTS, new Write(pod, deletes), 0);
        WireReader compare = at(txn, 1);
        assertThat(compare.findNumber(2)).isEqualTo(2);
        assertThat(compare.find(6)).isTrue();
        assertThat(compare.number()).isEqualTo(modRevision);
        for (WireReader branch : List.of(at(txn, 2, operation), at(txn, 3, 1))) {
            assertThat(branch.find(1)).isTrue();
            assertThat(branch.content()).isEqualTo(ByteBuffer.wrap(CONTENTS.key(Resource.PODS, 1)));
        }
    }

    @Test
    void aFailedCompareHasNoRevision() {
        ByteBuf response = Unpooled.buffer();
        Wire.bytes(response, 1, new byte[] {3 << 3, 9});
        assertThat(Txns.revisionIfSucceeded(reader(response))).isZero();
        Wire.number(response, 2, 1);
        assertThat(Txns.revisionIfSucceeded(reader(response))).isEqualTo(9);
    }
}
