// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.List;
import java.util.function.BiConsumer;
import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.KvorumException;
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

    /**
     * Calls the action for each endpoint and prints each error. Returns the text of the last error; empty if there was
     * none.
     */
    public static String forEach(Invocation call, String what, BiConsumer<BlockingClient, String> action) {
        String failure = "";
        for (String endpoint : of(call)) {
            try {
                action.accept(call.client(), endpoint);
            } catch (KvorumException refusal) {
                failure = GoStatus.told(refusal);
                call.errors().print("Failed to get the " + what + " of endpoint " + endpoint + " (" + failure + ")");
            }
        }
        return failure;
    }
}
