// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.lease;

import static org.kvorum.cli.flags.Flag.flag;

import org.kvorum.api.member.Method;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.reply.Done;
import org.kvorum.cli.reply.LeaseReply;
import org.kvorum.cli.reply.LeasesReply;
import org.kvorum.cli.reply.TimeToLiveReply;
import org.kvorum.cli.text.GoNumber;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.GoSyntaxException;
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
public final class LeaseVerb {
    private LeaseVerb() {}

    /** Returns the command. */
    public static Command command() {
        return Command.family(
                Manual.of("lease", "", "Create and renew leases, which delete their keys when they expire"),
                Command.of(
                        Manual.of("grant", "SECONDS", "Create a lease")
                                .details(
                                        "Prints its ID. Keys are attached by 'put --lease ID', and deleted when it expires.")
                                .examples("""
                                        kvorumctl lease grant 60
                                        kvorumctl lease grant 3600 -w json
                                        """),
                        LeaseVerb::grant),
                LeaseKeepAlive.command(),
                Command.of(
                        Manual.of("timetolive", "ID", "Show the remaining time of a lease")
                                .examples("""
                                kvorumctl lease timetolive 694d9b1f4c2a0d17
                                kvorumctl lease timetolive 694d9b1f4c2a0d17 --keys
                                """),
                        LeaseVerb::timeToLive,
                        flag("keys", "print the attached keys as well")),
                Command.of(Manual.of("list", "", "List the IDs of all leases").examples("""
                                kvorumctl lease list
                                kvorumctl lease list -w json
                                """), LeaseVerb::list),
                Command.of(
                        Manual.of("revoke", "ID", "Delete a lease and its keys")
                                .examples("kvorumctl lease revoke 694d9b1f4c2a0d17"),
                        LeaseVerb::revoke));
    }

    private static int grant(Call call) {
        long ttl = ttl(call.only("SECONDS"));
        call.show(LeaseReply.of(call.client()
                .ask(
                        call.client().timeout(),
                        CommandFailure.ERROR,
                        "failed to grant lease",
                        Method.LEASE_GRANT,
                        LeaseGrantResponse.parser(),
                        LeaseGrantRequest.newBuilder().setTTL(ttl).build())));
        return 0;
    }

    private static long ttl(String text) {
        try {
            return GoNumber.parseInt(text, 10);
        } catch (GoSyntaxException wrong) {
            throw CommandFailure.badArguments("SECONDS is a whole number, not " + GoQuote.quote(text));
        }
    }

    private static int revoke(Call call) {
        long id = Ids.lease(call.only("ID"));
        LeaseRevokeResponse response = call.client()
                .ask(
                        call.client().timeout(),
                        CommandFailure.ERROR,
                        "failed to revoke lease",
                        Method.LEASE_REVOKE,
                        LeaseRevokeResponse.parser(),
                        LeaseRevokeRequest.newBuilder().setID(id).build());
        call.show(Done.of(response, "lease " + Hex.wide(id) + " revoked"));
        return 0;
    }

    private static int timeToLive(Call call) {
        long id = Ids.lease(call.only("ID"));
        boolean keys = call.values().is("keys");
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
        call.show(new TimeToLiveReply(
                call.client()
                        .askPatiently(
                                CommandFailure.BAD_CONNECTION,
                                Method.LEASE_TIME_TO_LIVE,
                                LeaseTimeToLiveResponse.parser(),
                                request),
                keys));
        return 0;
    }

    private static int list(Call call) {
        call.show(new LeasesReply(call.client()
                .askPatiently(
                        CommandFailure.BAD_CONNECTION,
                        Method.LEASE_LEASES,
                        LeaseLeasesResponse.parser(),
                        LeaseLeasesRequest.getDefaultInstance())));
        return 0;
    }
}
