// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.lease;

import static org.kvorum.cli.flags.Flag.flag;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.Method;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Client;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Responses;
import org.kvorum.cli.command.Verb;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.reply.Format;
import org.kvorum.cli.reply.LeaseReply;
import org.kvorum.cli.text.Hex;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.spi.KeptLease;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;

final class LeaseKeepAlive implements Verb {
    static Command command() {
        return Command.of(
                Manual.of("keep-alive", "ID", "Renew a lease until interrupted").examples("""
                        kvorumctl lease keep-alive 694d9b1f4c2a0d17
                        kvorumctl lease keep-alive 694d9b1f4c2a0d17 --once
                        """),
                new LeaseKeepAlive(),
                flag("once", "renew it once and exit"));
    }

    @Override
    public int run(Call call) {
        long id = Ids.lease(call.only("ID"));
        Client client = call.client();
        client.cancelOnStop();
        RpcClient rpc = client.patient();
        var renewals = new Responses<>(LeaseKeepAliveResponse.parser());
        try (renewals) {
            long asked = rpc.scheduler().nanos();
            var first = Client.parse(LeaseKeepAliveResponse.parser(), client.await(renew(rpc, id, Client.PATIENT)));
            call.show(LeaseReply.of(first));
            if (call.values().is("once")) {
                return 0;
            }
            var lease = new KeptLease(
                    id,
                    Duration.ofSeconds(first.getTTL()),
                    asked,
                    time -> renew(rpc, id, time).thenAccept(renewals::send),
                    () -> CompletableFuture.completedFuture(null),
                    rpc.scheduler());
            renewals.from(() -> {}, lease::abandon);
            var unused = lease.lost().thenRun(renewals::complete);
            call.execution().stop().whenTold(renewals::close);
            for (var next = renewals.next(); next.isPresent(); next = renewals.next()) {
                call.show(LeaseReply.of(next.get()));
            }
        } catch (KvorumException refusal) {
            if (call.values().is("once")) {
                throw Client.failure(CommandFailure.BAD_CONNECTION, "", refusal);
            }
            // Otherwise etcdctl reports every end as that of the lease.
        }
        if (call.stopped()) {
            return INTERRUPTED_BY_SIGNAL;
        }
        if (call.format() == Format.SIMPLE) {
            call.output().line("lease " + Hex.wide(id) + " expired or revoked.").flush();
        }
        return 0;
    }

    private static CompletableFuture<Bytes> renew(RpcClient rpc, long id, Duration time) {
        var request = Client.encode(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        return rpc.call(Method.LEASE_KEEP_ALIVE, request, CallOptions.within(time))
                .thenApply(response -> {
                    if (Client.parse(LeaseKeepAliveResponse.parser(), response).getTTL() <= 0) {
                        throw new KvorumException(ErrorCode.LEASE_NOT_FOUND);
                    }
                    return response;
                });
    }
}
