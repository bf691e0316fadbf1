// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.bytes.wire.WireWriter;

/** A service that serves one member, with its header in each response. */
abstract class MemberRpcService implements RpcService {
    final KvorumMember member;
    final Headers headers;
    private final String name;

    MemberRpcService(String name, KvorumMember member) {
        this.name = name;
        this.member = member;
        this.headers = new Headers(member);
    }

    @Override
    public final String name() {
        return name;
    }

    /** Begins a response at the current revision, with space for {@code bodyBytes} after its header. */
    final WireWriter begin(int bodyBytes) {
        return headers.begin(member.keys().revision(), bodyBytes);
    }
}
