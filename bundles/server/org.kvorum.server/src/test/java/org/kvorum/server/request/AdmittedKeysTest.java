// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RangeRequest;
import org.kvorum.server.LocalCluster;

final class AdmittedKeysTest {
    @Test
    void aJobReadsOnlyTheRangesOfItsRequest(@TempDir Path directory) throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            for (var key : List.of("a", "b/1", "b/2", "c")) {
                LocalCluster.put(member, key, "");
            }
            var request = new AdmissionRequest(ApiMethod.RANGE, List.of(KeyAccess.read(prefix("b/"))), () -> "");
            var index = member.keys()
                    .browse(request, Caller.process(), admitted -> admitted)
                    .get();

            assertThat(index.usage(prefix("b/")).keys()).isEqualTo(2);
            assertThat(index.usage(prefix("b/2")).keys()).isEqualTo(1);
            for (var other :
                    List.of(prefix(""), prefix("a"), prefix("c"), new KeyRange(Bytes.utf8("b/"), Bytes.utf8("d")))) {
                assertThatIllegalArgumentException().isThrownBy(() -> index.usage(other));
                assertThatIllegalArgumentException().isThrownBy(() -> index.visitKeys(other, key -> true));
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> index.range(RangeRequest.of(other.key(), other.rangeEnd())));
            }
        }
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }
}
