// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;

/** An error that reads as a refusal means that nothing has changed, however large the response of a write is. */
@Tag("full")
final class RefusedWriteTest {
    private static final long SEED = Long.getLong("kvorum.seed", 1);
    private static final int KEYS = 14;
    private static final int[] SIZES = {1_400_000, 60_000, 700_000, 900};

    @Test
    void aWriteGetsItsResponseOrAnUnknownOutcome(@TempDir Path directory) throws IOException {
        try (var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 1, 1))) {
            var operation = new Operation("writes", (member, unused) -> {
                var random = new Random(SEED);
                for (int size : SIZES) {
                    checkPreviousValues(member, size, random);
                }
                checkResponsesBeyondTheLimits(member, random);
                return "";
            });
            var _ = fixture.run(new Search.Case("seed " + SEED, operation, Consumers.FAST));
        }
    }

    private static void checkPreviousValues(Fixture fixture, int size, Random random) throws IOException {
        var values = fill(fixture, size, random);
        var request = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            request.addSuccessBuilder().getRequestPutBuilder().setKey(key(i)).setPrevKv(true);
            if (random.nextInt(4) == 0) {
                request.addSuccessBuilder().getRequestRangeBuilder().setKey(key(random.nextInt(KEYS)));
            }
        }

        var response = TxnResponse.parseFrom(fixture.call(ApiMethod.TXN, request));

        assertThat(response.getResponsesList().stream()
                        .filter(op -> op.hasResponsePut())
                        .map(op -> op.getResponsePut().getPrevKv().getValue()))
                .containsExactly(values);
    }

    /** Many short results exceed the memory of a transaction, and many large ones the 2 GiB of a gRPC message. */
    private static void checkResponsesBeyondTheLimits(Fixture fixture, Random random) throws IOException {
        for (int size : new int[] {SIZES[0], SIZES[1]}) {
            var _ = fill(fixture, size, random);
            var request = TxnRequest.newBuilder();
            request.addSuccessBuilder().getRequestPutBuilder().setKey(key(KEYS));
            for (int i = 0; i < 50; i++) {
                var nested = request.addSuccessBuilder().getRequestTxnBuilder();
                for (int j = 0; j < 50; j++) {
                    nested.addSuccessBuilder().getRequestRangeBuilder().setKey(key(random.nextInt(KEYS)));
                }
            }
            long before = fixture.revision();

            assertThatThrownBy(() -> fixture.call(ApiMethod.TXN, request))
                    .hasMessageStartingWith("UNKNOWN")
                    .hasMessageContaining("applied");
            assertThat(fixture.revision()).isEqualTo(before + 1);
        }
    }

    private static ByteString[] fill(Fixture fixture, int size, Random random) throws IOException {
        var values = new ByteString[KEYS];
        for (int i = 0; i < KEYS; i++) {
            var value = new byte[size - random.nextInt(100)];
            random.nextBytes(value);
            values[i] = ByteString.copyFrom(value);
            fixture.call(ApiMethod.PUT, PutRequest.newBuilder().setKey(key(i)).setValue(values[i]));
        }
        return values;
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key" + number);
    }
}
