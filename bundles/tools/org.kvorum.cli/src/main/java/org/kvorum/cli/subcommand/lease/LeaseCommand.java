// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.lease;

import static org.kvorum.cli.flags.Flag.flag;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.reply.ConfirmationReply;
import org.kvorum.cli.reply.LeaseGrantReply;
import org.kvorum.cli.reply.LeasesReply;
import org.kvorum.cli.reply.TimeToLiveReply;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrantResponse;
import org.kvorum.proto.etcdserverpb.LeaseLeasesRequest;
import org.kvorum.proto.etcdserverpb.LeaseLeasesResponse;
import org.kvorum.proto.etcdserverpb.LeaseRevokeRequest;
import org.kvorum.proto.etcdserverpb.LeaseRevokeResponse;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;

/** {@code lease}. */
public final class LeaseCommand {
    private LeaseCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("lease", "", "Create and renew leases, which delete their keys when they expire"),
                Subcommand.of(
                        Manual.of("grant", "SECONDS", "Create a lease")
                                .details(
                                        "Prints its ID. Keys are attached by 'put --lease ID', and deleted when it expires.")
                                .examples("""
                                        kvorumctl lease grant 60
                                        kvorumctl lease grant 3600 -w json
                                        """),
                        LeaseCommand::grant),
                LeaseKeepAlive.command(),
                Subcommand.of(
                        Manual.of("timetolive", "ID", "Show the remaining TTL of a lease")
                                .examples("""
                                kvorumctl lease timetolive 694d9b1f4c2a0d17
                                kvorumctl lease timetolive 694d9b1f4c2a0d17 --keys
                                """),
                        LeaseCommand::timeToLive,
                        flag("keys", "print the attached keys as well")),
                Subcommand.of(
                        Manual.of("list", "", "List the IDs of all leases").examples("""
                                kvorumctl lease list
                                kvorumctl lease list -w json
                                """), LeaseCommand::list),
                Subcommand.of(
                        Manual.of("revoke", "ID", "Delete a lease and its keys")
                                .examples("kvorumctl lease revoke 694d9b1f4c2a0d17"),
                        LeaseCommand::revoke));
    }

    private static int grant(Invocation call) {
        long ttl = ttl(call.only("SECONDS"));
        call.show(LeaseGrantReply.of(call.client()
                .ask(
                        call.client().timeout(),
                        CommandFailure.ERROR,
                        "failed to grant lease",
                        ApiMethod.LEASE_GRANT,
                        LeaseGrantResponse.parser(),
                        LeaseGrantRequest.newBuilder().setTTL(ttl).build())));
        return 0;
    }

    private static long ttl(String text) {
        try {
            return Long.parseLong(text);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.badArguments("SECONDS must be an integer, not " + GoQuote.quote(text));
        }
    }

    private static int revoke(Invocation call) {
        long id = Ids.lease(call.only("ID"));
        LeaseRevokeResponse response = call.client()
                .ask(
                        call.client().timeout(),
                        CommandFailure.ERROR,
                        "failed to revoke lease",
                        ApiMethod.LEASE_REVOKE,
                        LeaseRevokeResponse.parser(),
                        LeaseRevokeRequest.newBuilder().setID(id).build());
        call.show(new ConfirmationReply(response, "lease " + Hex.wide(id) + " revoked"));
        return 0;
    }

    private static int timeToLive(Invocation call) {
        long id = Ids.lease(call.only("ID"));
        boolean keys = call.values().is("keys");
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
        call.show(new TimeToLiveReply(
                call.client()
                        .askPatiently(
                                CommandFailure.BAD_CONNECTION,
                                ApiMethod.LEASE_TIME_TO_LIVE,
                                LeaseTimeToLiveResponse.parser(),
                                request),
                keys));
        return 0;
    }

    private static int list(Invocation call) {
        call.show(new LeasesReply(call.client()
                .askPatiently(
                        CommandFailure.BAD_CONNECTION,
                        ApiMethod.LEASE_LEASES,
                        LeaseLeasesResponse.parser(),
                        LeaseLeasesRequest.getDefaultInstance())));
        return 0;
    }
}
