// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.text.MemberUrl;

final class PeerUrlsTest {
    private static final MemberUrl A = MemberUrl.ofPeer("http://a:1");
    private static final MemberUrl B = MemberUrl.ofPeer("http://b:1");
    private static final MemberUrl C = MemberUrl.ofPeer("http://c:1");

    private final PeerUrls urls = new PeerUrls(List.of(A, B, A, C));

    @Test
    void movesOnOnceForEachFailure() {
        for (var expected : List.of(A, B, A, C, A, B)) {
            assertThat(urls.inUse()).isEqualTo(expected);
            urls.failed(expected);
            urls.failed(expected);
        }
    }

    @Test
    void startsANewListAtItsFirstUrl() {
        urls.failed(A);
        urls.replace(List.of(C, B));
        assertThat(urls.inUse()).isEqualTo(C);
    }
}
