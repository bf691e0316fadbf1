// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.proto.mvccpb.KeyValue;

final class UndoPolicyTest {
    private static final long LIVING = 1;

    /** Reads {@code VALUE@LEASE}. */
    private static @Nullable KeyValue pair(@Nullable String text) {
        return text == null
                ? null
                : KeyValue.newBuilder()
                        .setValue(ByteString.copyFromUtf8(text.substring(0, 1)))
                        .setLease(Long.parseLong(text.substring(2)))
                        .build();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # old | now | flag          | step
              a@0 |     |               | RESTORE@0
              a@0 | b@1 |               | REVERT@0
                  | b@1 |               | DELETE@0
              a@1 |     |               | RESTORE@1
              a@1 | a@0 |               | REVERT@1
              a@2 |     |               | SKIP@0
              a@2 | b@0 |               | SKIP@0
              a@2 | a@1 |               |
              a@2 |     | without-lease | RESTORE@0
              a@2 | b@1 | without-lease | REVERT@0
              a@2 | a@0 | without-lease |
              a@1 |     | without-lease | RESTORE@1
              a@0 |     | only-deleted  | RESTORE@0
              a@2 |     | only-deleted  | SKIP@0
              a@0 | b@0 | only-deleted  |
                  | b@0 | only-deleted  |
            """)
    void eachDifferenceHasItsStep(
            @Nullable String old, @Nullable String now, @Nullable String flag, @Nullable String step) {
        var policy = new UndoPolicy(
                "only-deleted".equals(flag),
                "without-lease".equals(flag),
                Long.MAX_VALUE,
                _ -> false,
                id -> id == LIVING);

        assertThat(policy.stepFor(new Difference(ByteString.copyFromUtf8("k"), pair(old), pair(now)))
                        .map(decided -> decided.action() + "@" + decided.lease()))
                .isEqualTo(Optional.ofNullable(step));
    }
}
