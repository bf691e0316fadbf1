// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;

/** Requests of a client whose connection has no memory for their responses yet. */
@Timeout(120)
final class ReservedResponsesTest extends Guarded {
    private static final int VALUE_BYTES = 30_000;

    private final BlockingQueue<Reservation> waiting = new LinkedBlockingQueue<>();

    private record Reservation(long bytes, long resultBytes, CompletableFuture<Runnable> result) {
        /** Returns when the request has returned the memory. */
        void grant() {
            var released = new CompletableFuture<Boolean>();
            result.complete(() -> released.complete(true));
            released.join();
        }
    }

    @BeforeEach
    void fill() throws Exception {
        start();
        change(put("/a", VALUE_BYTES));
    }

    private Caller withoutMemory() {
        var caller = as("alice");
        Objects.requireNonNull(caller.call()).memory(new ClientCall.ResponseMemory() {
            @Override
            public boolean isPlentiful() {
                return false;
            }

            @Override
            public CompletableFuture<Runnable> reserve(long bytes, long resultBytes) {
                var result = new CompletableFuture<Runnable>();
                waiting.add(new Reservation(bytes, resultBytes, result));
                return result;
            }
        });
        return caller;
    }

    @Test
    void aReadWaitsBeforeItReadsTheStore() throws Exception {
        var response = member.keys().range(read("/"), withoutMemory());
        var reservation = waiting.take();
        assertThat(reservation.bytes()).isBetween((long) VALUE_BYTES, VALUE_BYTES + 100L);
        assertThat(reservation.resultBytes()).isZero();
        change(put("/b", 1));

        reservation.grant();

        assertThat(((RangeResult.Rows) response.join()).count()).isEqualTo(2);
    }

    @Test
    void aReadIsRefusedIfItsUserHasLostThePermissionMeanwhile() throws Exception {
        var response = member.keys().range(read("/"), withoutMemory());
        var reservation = waiting.take();
        change(new AuthCommand.UserRevokeRole("alice", "all"));

        reservation.grant();

        assertThat(error(response)).isEqualTo("etcdserver: permission denied");
    }

    @Test
    void aLargeResultReservesItsRowsAndNotItsValues() throws Exception {
        change(put("/b", 1_000_000));

        var _ = member.keys().range(read("/"), withoutMemory());

        var reservation = waiting.take();
        assertThat(reservation.bytes()).isEqualTo(64 * 1024);
        assertThat(reservation.resultBytes()).isBetween(64 * 1024L, 65 * 1024L);
    }

    @Test
    void aWriteThatReturnsPairsWaitsBeforeItIsProposed() throws Exception {
        var key = Bytes.utf8("/a");
        var swap = new PutRequest(key, Bytes.EMPTY, 0, true, true, false);
        var nested = new RequestOp.Txn(txn(List.of(), new RequestOp.Range(read("/"))));
        for (var write : List.<Command>of(
                swap,
                txn(List.of(), new RequestOp.Put(put("/b", 1)), nested),
                new DeleteRangeRequest(key, Bytes.EMPTY, true))) {
            long revision = member.keys().revision();
            var canceled = member.propose(write, withoutMemory());
            waiting.take().result().cancel(false);
            var response = member.propose(write, withoutMemory());
            var reservation = waiting.take();
            assertThat(reservation.bytes()).isGreaterThan(VALUE_BYTES);

            assertThat(error(member.propose(put("/c", 1), withoutMemory()))).isEmpty();
            assertThat(member.keys().revision()).isEqualTo(revision + 1);
            assertThat(canceled).isCompletedExceptionally();

            reservation.grant();
            assertThat(error(response)).isEmpty();
            assertThat(member.keys().revision()).isEqualTo(revision + 2);
        }
    }
}
