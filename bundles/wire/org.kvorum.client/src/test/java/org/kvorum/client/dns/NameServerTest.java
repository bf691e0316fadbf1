// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NameServerTest {
    @Test
    void parsesRecordsInTheFormatOfAZoneFile() {
        assertThat(SrvRecord.parse("10 5 2380 infra0.example.org.").endpoint()).hasToString("infra0.example.org:2380");
    }

    @Test
    void lastLineOfSearchDomainsCounts() {
        assertThat(ResolverFile.searchDomains("domain a\nnameserver 10.0.0.1\nsearch b.c. d\t.\n"))
                .containsExactly("b.c", "d");
        assertThat(ResolverFile.searchDomains("# search a\n")).isEmpty();
    }
}
