// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.flags.Flag;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.MemberListResponse;

/** The endpoints of commands that call each of them. */
public final class EndpointSelection {
    public static final Flag CLUSTER = Flag.flag("cluster", "use all members of the cluster, not only --endpoints");

    private EndpointSelection() {}

    /** Returns {@code --endpoints}, or the client URLs of all members with {@code --cluster}. */
    public static List<String> of(Invocation call) {
        if (!call.values().is("cluster")) {
            return call.client().endpoints();
        }
        var request = MemberListRequest.newBuilder().setLinearizable(true).build();
        try {
            return call.ask(ApiMethod.MEMBER_LIST, MemberListResponse.parser(), request).getMembersList().stream()
                    .flatMap(member -> member.getClientURLsList().stream())
                    .toList();
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.code(), "failed to fetch endpoints from etcd cluster member list: " + failure.text());
        }
    }
}
