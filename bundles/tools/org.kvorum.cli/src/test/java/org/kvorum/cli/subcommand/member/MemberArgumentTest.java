// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.cli.CommandFailure;
import org.kvorum.proto.etcdserverpb.Member;

final class MemberArgumentTest {
    private static final List<Member> MEMBERS = List.of(
            member(0xa1, "m1"),
            member(0xb2, "db"),
            member(-1, "a1"),
            member(4, "twin"),
            member(5, "twin"),
            member(6, ""),
            member(7, "7"));

    private static Member member(long id, String name) {
        return Member.newBuilder()
                .setID(id)
                .setName(name)
                .addPeerURLs("http://h:" + (id & 0xff))
                .build();
    }

    @ParameterizedTest
    @CsvSource({"m1,a1", "db,b2", "b2,b2", "0a1,a1", "0ffffffffffffffff,ffffffffffffffff", "6,6", "7,7", "123,123"})
    void aNameOrAnIdSelectsAMember(String text, String id) {
        assertThat(Long.toHexString(MemberArgument.id(text, MEMBERS))).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({
        "a1,use the ID 0a1 for \"m1\" at http://h:161 or ffffffffffffffff for \"a1\"",
        "twin,matches several",
        "twin,5 for \"twin\" at http://h:5",
        "m9,'bad member ID arg (strconv.ParseUint: parsing \"m9\": invalid syntax), expecting ID in Hex or the name'",
        "m9,6 at http://h:6 has no name until it has started",
        "10000000000000000,value out of range",
        "'',invalid syntax",
        "+4,invalid syntax"
    })
    void anAmbiguousOrUnknownNameIsRefused(String text, String error) {
        assertThatThrownBy(() -> MemberArgument.id(text, MEMBERS))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.text()).contains(error));
    }
}
