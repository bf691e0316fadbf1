// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireWriter;

class EnvelopeTest {
    private static final Bytes KEY = Bytes.utf8("key");

    @ParameterizedTest
    @MethodSource("commands")
    void aTraceIsFoundWithoutDecodingAndChangesNothing(Command command) {
        var trace = Bytes.wrap(new byte[25]);
        var plain = new Envelope(7, "alice", 3, command).encode();
        var traced = new Envelope(7, "alice", 3, command).encode(1_798_000_000_000L, trace);
        assertThat(Envelope.proposedMillis(traced)).isEqualTo(1_798_000_000_000L);
        assertThat(Envelope.proposedMillis(new Envelope(7, "", 0, command).encode()))
                .isZero();
        assertThat(Envelope.trace(plain)).isEqualTo(Bytes.EMPTY);
        assertThat(Envelope.trace(traced)).isEqualTo(trace);
        assertThat(Envelope.decode(traced)).isEqualTo(Envelope.decode(plain));
    }

    static List<Command> commands() {
        var put = new PutRequest(KEY, Bytes.utf8("value"), 7, true, false, false);
        var range = new RangeRequest(KEY, Bytes.of((byte) 0), 5, 9, 2, 3, true, true, true, 1, 2, 3, 4);
        var delete = new DeleteRangeRequest(KEY, Bytes.utf8("kez"), true);
        var compares = List.of(
                Compare.number(KEY, Compare.LEASE, Compare.GREATER, -4),
                Compare.value(KEY, Compare.NOT_EQUAL, Bytes.EMPTY),
                new Compare(1, 2, KEY, 0, 0, Bytes.EMPTY, Bytes.utf8("z")));
        var nested = new TxnRequest(List.of(), List.of(new RequestOp.Put(put)), List.of(new RequestOp.Unset()));
        return List.of(
                put,
                range,
                delete,
                new TxnRequest(
                        compares,
                        List.of(new RequestOp.Put(put), new RequestOp.Txn(nested)),
                        List.of(new RequestOp.Range(range), new RequestOp.DeleteRange(delete))),
                new CompactionRequest(12, true),
                new LeaseGrantRequest(-1, 77),
                new LeaseRevokeRequest(77),
                new LeaseCheckpointRequest(List.of(new LeaseCheckpoint(1, 2), new LeaseCheckpoint(3, 0))),
                new AlarmRequest(1, -5, 2),
                new ClusterVersionSet("3.7.0"),
                new ClusterMemberAttrSet(-9, "etcd0", List.of("http://localhost:2379", "")),
                new DowngradeInfoSet(true, "3.6.0"),
                new LegacyRequest(8, "PUT", "/0/version", "3.5.0"),
                new AuthCommand.Enable(),
                new AuthCommand.Disable(),
                new AuthCommand.Authenticate("alice", "abcdefghijklmnop"),
                new AuthCommand.UserAdd("alice", false, "hash"),
                new AuthCommand.UserAdd("bob", true, ""),
                new AuthCommand.UserDelete("alice"),
                new AuthCommand.UserChangePassword("alice", "hash"),
                new AuthCommand.UserGrantRole("alice", "reader"),
                new AuthCommand.UserRevokeRole("alice", "reader"),
                new AuthCommand.RoleAdd("reader"),
                new AuthCommand.RoleDelete("reader"),
                new AuthCommand.RoleGrantPermission(
                        "reader", new KeyPermission(KeyPermission.READ_WRITE, new KeyRange(KEY, Bytes.of((byte) 0)))),
                new AuthCommand.RoleGrantPermission("reader", null),
                new AuthCommand.RoleRevokePermission("reader", new KeyRange(KEY, Bytes.EMPTY)),
                new OtherCommand(1102));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void readsBackEveryCommand(Command command) {
        var envelope = new Envelope(-3, "root", 4, command);
        assertThat(Envelope.decode(envelope.encode())).isEqualTo(envelope);
    }

    @Test
    void refusesTransactionsThatAreNestedTooDeep() {
        assertThatThrownBy(() -> TxnRequest.decode(nested(514).toBytes()))
                .isInstanceOf(WireFormatException.class)
                .hasMessage("transactions are nested more than 513 deep");
        // a deeper recursion would overflow the stack
        assertThatThrownBy(() -> TxnRequest.decode(nested(50_000).toBytes())).isInstanceOf(WireFormatException.class);
    }

    /**
     * etcd with --max-txn-ops=512 accepts them. The stack is half as large as that of a loop, which may also log them.
     */
    @Test
    void readsAndDescribesTransactionsThatEtcdHasNested() throws InterruptedException {
        var text = new AtomicReference<String>();
        var loop = new Thread(
                null,
                () -> text.set(RequestText.of(TxnRequest.decode(nested(513).toBytes()))),
                "loop",
                512 << 10);

        loop.start();
        loop.join();

        assertThat(text.get()).startsWith("compare:<> success:<request_txn:<compare:<>");
    }

    private static WireWriter nested(int depth) {
        var sizes = new int[2 * depth - 1];
        for (int i = 1; i < sizes.length; i++) {
            sizes[i] = 1 + WireWriter.varintSize(sizes[i - 1]) + sizes[i - 1];
        }
        var message = new WireWriter(16);
        for (int i = sizes.length - 2; i > 0; i -= 2) {
            message.beginMessage(2, sizes[i]).beginMessage(4, sizes[i - 1]);
        }
        return message;
    }

    /** How etcd 3.5 publishes its name: all fields of the message, including zeros, and no envelope around it. */
    @Test
    void readsTheBareRequestsOfEtcd35() {
        var path = "/0/members/8e9e05c52164694d/attributes";
        var out = new WireWriter(200)
                .varint(1, 77)
                .string(2, "PUT")
                .string(3, path)
                .string(4, "{}")
                .varintPresent(5, 0)
                .bytesPresent(6, Bytes.EMPTY);
        for (int field = 7; field <= 16; field++) {
            out.varintPresent(field, 0);
        }

        assertThat(Envelope.decode(out.toBytes()))
                .isEqualTo(new Envelope(77, "", 0, new LegacyRequest(77, "PUT", path, "{}")));
    }

    @Test
    void wakesTheWaiterOfAWrappedLegacyRequest() {
        var request = new LegacyRequest(77, "PUT", "/0/version", "3.5.0");
        var wrapped = new WireWriter(100).bytesPresent(2, request.encode()).toBytes();

        assertThat(Envelope.decode(wrapped).requestId()).isEqualTo(77);
    }

    @Test
    void takesTheRequestThatEtcdTakesIfThereAreSeveral() {
        var put = new PutRequest(KEY, KEY, 0, false, false, false);
        var message = new WireWriter(64)
                .varint(1, 5)
                .message(100, header -> header.varint(1, 6))
                .message(9, new LeaseRevokeRequest(1)::writeTo)
                .message(4, put::writeTo)
                .message(5, new DeleteRangeRequest(KEY, KEY, false)::writeTo)
                .bytes(1500, KEY);

        assertThat(Envelope.decode(message.toBytes())).isEqualTo(new Envelope(5, "", 0, put));
    }

    @Test
    void mergesAnOperationThatIsGivenTwice() {
        var first = new PutRequest(KEY, Bytes.utf8("first"), 0, false, false, false);
        var message = new WireWriter(64)
                .message(2, op -> op.message(2, first::writeTo).message(2, put -> put.bytes(1, KEY)));

        assertThat(TxnRequest.decode(message.toBytes()).success()).containsExactly(new RequestOp.Put(first));
    }

    /** Joining all parts again for each one would copy a terabyte. */
    @Test
    void mergesManyPartsInLinearTime() {
        var large = new PutRequest(KEY, Bytes.wrap(new byte[2 << 20]), 0, true, false, false);
        var message = new WireWriter(64).message(2, op -> {
            op.message(2, large::writeTo);
            for (int i = 0; i < 500_000; i++) {
                op.message(2, put -> put.bool(4, true));
            }
        });

        assertTimeoutPreemptively(
                Duration.ofMinutes(1),
                () -> assertThat(TxnRequest.decode(message.toBytes()).success())
                        .containsExactly(new RequestOp.Put(large)));
    }

    @Test
    void doesNotTakeACorruptEntryForARequestOfEtcd35() {
        var message = new WireWriter(16).string(2, "x").toBytes();

        assertThatThrownBy(() -> Envelope.decode(message)).isInstanceOf(WireFormatException.class);
    }

    @Test
    void refusesOtherBytes() {
        assertThatThrownBy(() -> Envelope.decode(Bytes.of((byte) 0x22, (byte) 0x05, (byte) 1)))
                .isInstanceOf(WireFormatException.class);
    }
}
