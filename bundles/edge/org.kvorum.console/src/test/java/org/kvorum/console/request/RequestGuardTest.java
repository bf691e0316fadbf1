// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;

final class RequestGuardTest {
    private static final List<MemberInfo> MEMBERS =
            List.of(new MemberInfo(1, "a", List.of(), List.of("https://db.example:2379"), false));

    private record Request(Map<String, String> headers, boolean isLocal) implements WebRequest {
        @Override
        public String remoteAddress() {
            return "127.0.0.1:1";
        }

        @Override
        public String method() {
            return "GET";
        }

        @Override
        public String path() {
            return "/console/";
        }

        @Override
        public Map<String, List<String>> query() {
            return Map.of();
        }

        @Override
        public Optional<String> header(String name) {
            return Optional.ofNullable(headers.get(name));
        }

        @Override
        public Optional<String> certificateName() {
            return Optional.empty();
        }

        @Override
        public Bytes body() {
            return Bytes.EMPTY;
        }
    }

    private static @Nullable WebResponse refusal(String host, boolean local, boolean open) {
        var settings = new MemberSettings(Map.of("console-web", String.valueOf(open)));
        return RequestGuard.refusal(new Request(Map.of("Host", host), local), settings, MEMBERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:2379", "127.0.0.1:2379", "[::1]:2379", "app.localhost", "db.example:2379"})
    void aBrowserOnThisMachineIsServed(String host) {
        assertThat(refusal(host, true, false)).isNull();
    }

    @Test
    void otherMachinesAreServedOnlyIfASettingSaysSo() {
        assertThat(refusal("db.example:2379", false, false))
                .extracting("status")
                .isEqualTo(403);
        assertThat(refusal("db.example:2379", false, true)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Forwarded-For", "Forwarded", "Via"})
    void aReverseProxyOnThisMachineMakesNoBrowserLocal(String header) {
        var request = new Request(Map.of("Host", "localhost:2379", header, "192.0.2.1"), true);
        assertThat(RequestGuard.refusal(request, new MemberSettings(Map.of("console-web", "false")), MEMBERS))
                .extracting("status")
                .isEqualTo(403);
    }

    /** A page at attacker.example can make the browser connect to 127.0.0.1 under that name. */
    @Test
    void foreignHostNamesAreRefused() {
        assertThat(refusal("attacker.example:2379", true, false))
                .extracting("status")
                .isEqualTo(421);
    }
}
