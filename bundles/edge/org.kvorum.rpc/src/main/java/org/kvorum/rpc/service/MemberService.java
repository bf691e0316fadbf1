// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import org.kvorum.api.member.Member;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.bytes.WireWriter;

/** A service that answers for one member, with its header in each response. */
abstract class MemberService implements RpcService {
    final Member member;
    final Headers headers;
    private final String name;

    MemberService(String name, Member member) {
        this.name = name;
        this.member = member;
        this.headers = new Headers(member);
    }

    @Override
    public final String name() {
        return name;
    }

    /** Begins a response at the current revision, with room for {@code bodyBytes} after its header. */
    final WireWriter begin(int bodyBytes) {
        return headers.begin(member.keys().store().revision(), bodyBytes);
    }
}
