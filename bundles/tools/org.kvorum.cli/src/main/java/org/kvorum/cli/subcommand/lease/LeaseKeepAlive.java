// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.lease;

import static org.kvorum.cli.flags.Flag.flag;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.ResponseQueue;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.reply.LeaseGrantReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.text.Hex;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.spi.LeaseKeeper;
import org.kvorum.concurrent.Futures;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;

final class LeaseKeepAlive implements CommandHandler {
    static Subcommand command() {
        return Subcommand.of(
                Manual.of("keep-alive", "ID", "Renew a lease until interrupted").examples("""
                        kvorumctl lease keep-alive 694d9b1f4c2a0d17
                        kvorumctl lease keep-alive 694d9b1f4c2a0d17 --once
                        """),
                new LeaseKeepAlive(),
                flag("once", "renew it once and exit"));
    }

    @Override
    public int run(Invocation call) {
        long id = Ids.lease(call.only("ID"));
        BlockingClient client = call.client();
        client.cancelOnStop();
        RpcClient rpc = client.patient();
        var renewals = new ResponseQueue<>(LeaseKeepAliveResponse.parser());
        try (renewals) {
            long asked = rpc.scheduler().nanos();
            var first = BlockingRpc.parse(
                    LeaseKeepAliveResponse.parser(),
                    client.await(renew(rpc, id, CallOptions.within(BlockingClient.PATIENT))));
            call.show(LeaseGrantReply.of(first));
            if (call.values().is("once")) {
                return 0;
            }
            var ttl = Duration.ofSeconds(first.getTTL());
            var lease = new LeaseKeeper(
                    id,
                    ttl,
                    asked,
                    time -> renew(rpc, id, LeaseKeeper.renewalOptions(ttl, time))
                            .thenAccept(renewals::send),
                    () -> CompletableFuture.completedFuture(null),
                    rpc.scheduler());
            renewals.from(() -> {}, lease::abandon);
            var _ = lease.lost().thenRun(renewals::complete);
            call.execution().stop().onStop(renewals::close);
            for (var next = renewals.next(); next.isPresent(); next = renewals.next()) {
                call.show(LeaseGrantReply.of(next.get()));
            }
        } catch (KvorumException refusal) {
            if (call.values().is("once")) {
                throw BlockingClient.failure(CommandFailure.BAD_CONNECTION, "", refusal);
            }
            // Otherwise etcdctl reports every end as that of the lease.
        }
        if (call.stopped()) {
            return INTERRUPTED_BY_SIGNAL;
        }
        if (call.format() == OutputFormat.SIMPLE) {
            call.output().print("lease " + Hex.wide(id) + " expired or revoked.");
        }
        return 0;
    }

    private static CompletableFuture<Bytes> renew(RpcClient rpc, long id, CallOptions options) {
        var request =
                BlockingRpc.encode(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        return Futures.map(rpc.call(ApiMethod.LEASE_KEEP_ALIVE, request, options), response -> {
            if (BlockingRpc.parse(LeaseKeepAliveResponse.parser(), response).getTTL() <= 0) {
                throw new KvorumException(ErrorCode.LEASE_NOT_FOUND);
            }
            return response;
        });
    }
}
