// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.command.OtherCommand;
import org.kvorum.proto.authpb.AuthProto;
import org.kvorum.proto.etcdserverpb.EtcdserverProto;
import org.kvorum.proto.etcdserverpb.RaftInternalProto;
import org.kvorum.proto.etcdserverpb.RpcProto;
import org.kvorum.proto.leasepb.LeaseProto;
import org.kvorum.proto.membershippb.MembershipProto;
import org.kvorum.proto.mvccpb.KvProto;
import org.kvorum.proto.raftpb.RaftProto;
import org.kvorum.proto.v3electionpb.V3ElectionProto;
import org.kvorum.proto.v3lockpb.V3LockProto;
import org.kvorum.proto.walpb.RecordProto;

/**
 * Differential fuzzing: each hand-written decoder refuses the inputs that protobuf refuses, and understands every other
 * input like its canonical form, which protobuf makes. {@code -Dkvorum.seed} and {@code -Dkvorum.inputs} choose other
 * and more inputs.
 */
@Tag("full")
class DecodersTest {
    private static final long SEED = Long.getLong("kvorum.seed", 1);
    private static final int INPUTS = Integer.getInteger("kvorum.inputs", 1500);

    private static final List<FileDescriptor> FILES = List.of(
            AuthProto.getDescriptor(),
            EtcdserverProto.getDescriptor(),
            RaftInternalProto.getDescriptor(),
            RpcProto.getDescriptor(),
            LeaseProto.getDescriptor(),
            MembershipProto.getDescriptor(),
            KvProto.getDescriptor(),
            RaftProto.getDescriptor(),
            V3ElectionProto.getDescriptor(),
            V3LockProto.getDescriptor(),
            RecordProto.getDescriptor());

    /** The type of a message, the class below {@code org.kvorum} that reads it, and its method. */
    private static final List<String> DECODERS = List.of(
            "etcdserverpb.InternalRaftRequest command.Envelope decode",
            "etcdserverpb.RangeRequest command.RangeRequest decode",
            "etcdserverpb.PutRequest command.PutRequest decode",
            "etcdserverpb.DeleteRangeRequest command.DeleteRangeRequest decode",
            "etcdserverpb.TxnRequest command.TxnRequest decode",
            "etcdserverpb.CompactionRequest command.CompactionRequest decode",
            "etcdserverpb.LeaseGrantRequest command.LeaseGrantRequest decode",
            "etcdserverpb.LeaseRevokeRequest command.LeaseRevokeRequest decode",
            "etcdserverpb.LeaseCheckpointRequest command.LeaseCheckpointRequest decode",
            "etcdserverpb.AlarmRequest command.AlarmRequest decode",
            "membershippb.ClusterVersionSetRequest command.ClusterVersionSet decode",
            "membershippb.ClusterMemberAttrSetRequest command.ClusterMemberAttrSet decode",
            "membershippb.DowngradeInfoSetRequest command.DowngradeInfoSet decode",
            "raftpb.Entry raft.RaftCodec decodeEntry",
            "raftpb.HardState raft.RaftCodec decodeHardState",
            "raftpb.ConfState raft.RaftCodec decodeConfState",
            "raftpb.Snapshot raft.RaftCodec decodeSnapshot",
            "raftpb.Message raft.RaftCodec decodeMessage",
            "raftpb.ConfChange raft.RaftCodec decodeConfChange",
            "etcdserverpb.LeaseKeepAliveRequest transport.net.LeaseMessages readRenewal",
            "etcdserverpb.LeaseKeepAliveResponse transport.net.LeaseMessages readRenewed",
            "leasepb.LeaseInternalRequest transport.net.LeaseMessages readInternal",
            "leasepb.LeaseInternalResponse transport.net.LeaseMessages readAlive",
            "walpb.Snapshot wal.SnapshotRecord decode",
            "etcdserverpb.Metadata server.start.WalMetadata decode",
            "etcdserverpb.AlarmMember server.apply.Alarms decode",
            "authpb.User auth.User decode",
            "authpb.Role auth.Role decode",
            "authpb.Permission command.KeyPermission decode",
            "leasepb.Lease lease.LeaseRecord decode",
            "mvccpb.KeyValue command.KeyValue decode",
            "mvccpb.KeyValue mvcc.RecordCodec header",
            "mvccpb.KeyValue mvcc.RecordCodec key",
            "mvccpb.KeyValue mvcc.RecordCodec value",
            "mvccpb.KeyValue mvcc.RecordCodec lease");

    /** The other users of {@code WireReader}, by the place that tests them. */
    private static final List<String> OTHERS = List.of(
            // by services()
            "AuthService",
            "ClusterService",
            "HealthService",
            "LeaseService",
            "MaintenanceService",
            "SnapshotStream",
            "WatchStreamRequest",
            "WatchCreate",
            // only counts the elements of a request: MemoryEdgeTest
            "RequestBytes",
            // only looks which fields the entries of a WAL have: StorageVersionsTest
            "StorageVersions",
            "LeaderKey",
            "LeaderMessage",
            "NameLeaseValue",
            // the messages of kvorum.proto: InspectionTest, RevisionTimesTest, KvorumProtoTest
            "InspectionService",
            "InspectionCodec",
            "BackupRange",
            "RevisionTimes",
            // Kvorum's own: LogDigestTest
            "LogDigest",
            // reads only what the store has encoded: ModelTest
            "KvEvent",
            // as parts of other messages, or by tests of their own in this class
            "AuthCommand",
            "Compare",
            "RequestOp",
            "LeaseCheckpoint",
            "LegacyRequest",
            "MessageCodec",
            // The client's side: these read the responses of a server, or the requests of their own process.
            "AuthAdmin",
            "ClusterAdmin",
            "ClusterHistory",
            "ClusterWatches",
            "MaintenanceAdmin",
            "SharedWatchStreams",
            "HubSource",
            "Messages",
            "RemoteKeyValue",
            "RemoteLeases",
            "ResumingWatch",
            "RpcClient",
            "TokenCache",
            "WatchResponse",
            // These read only what Kvorum has written, or only look for corruption.
            "BackendSnapshot",
            "IndexHint",
            "SnapshotFiles",
            "LogContent",
            "WireReader");

    private final Protobuf protobuf = new Protobuf();

    @TestFactory
    Stream<DynamicTest> logPeersAndStore() {
        return DECODERS.stream()
                .map(line -> dynamicTest(line, () -> {
                    var words = line.split(" ", -1);
                    var decoder = method(words[1], words[2]);
                    // Raft refuses more than protobuf: terms above 63 bits, unknown types, and messages that are never
                    // sent.
                    boolean stricter = words[1].equals("raft.RaftCodec");
                    compare(type(words[0]), decoder, stricter, (value, canonical) -> {
                        if (value instanceof Command command
                                && words[1].startsWith("command.")
                                && !words[0].contains("Attr")) {
                            assertThat(command.encode().toByteArray()).isEqualTo(canonical);
                        }
                    });
                }));
    }

    @TestFactory
    List<DynamicTest> services() {
        var calls = new Calls();
        var tests = new ArrayList<DynamicTest>();
        for (var service : calls.services()) {
            for (var method : service.methods()) {
                var type = request(service.name(), method.name());
                tests.add(dynamicTest(
                        service.name() + "/" + method.name(),
                        () -> compare(type, input -> calls.after(method, input), false, (value, canonical) -> {})));
            }
        }
        return tests;
    }

    @Test
    void everyEnvelopeIsWrittenAsProtobufWritesIt() {
        var type = type("etcdserverpb.InternalRaftRequest");
        forEachInput(type, (input, message) -> {
            var envelope = message == null ? null : Envelope.decode(input);
            if (envelope != null && !envelope.command().equals(new OtherCommand(0))) {
                var written = envelope.encode();
                var parsed = Objects.requireNonNull(Protobuf.parse(type, written.toByteArray()));
                assertThat(written.toByteArray()).isEqualTo(parsed.toByteArray());
                assertThat(Envelope.decode(written).command()).isEqualTo(envelope.command());
            }
        });
    }

    /** The header of a record has no checksum, so the log accepts it only in the form in which it is written. */
    @Test
    void aSoundHeaderOfALogRecordMeansWhatProtobufMeans() throws ReflectiveOperationException {
        var type = type("walpb.Record");
        var reader = Class.forName("org.kvorum.wal.RecordHeader");
        var create = reader.getDeclaredConstructor();
        var read = reader.getDeclaredMethod("read", byte[].class, int.class, int.class, long.class);
        var fields = List.of(
                reader.getDeclaredField("type"), reader.getDeclaredField("crc"), reader.getDeclaredField("dataOffset"));
        create.setAccessible(true);
        read.setAccessible(true);
        fields.forEach(field -> field.setAccessible(true));
        var inputs = new Inputs(SEED);
        int sound = 0;
        for (int i = 0; i < 50 * INPUTS; i++) {
            var input = inputs.next(type);
            var header = create.newInstance();
            if (read.invoke(header, input, 0, input.length, input.length)
                    .toString()
                    .equals("SOUND")) {
                sound++;
                var message = Objects.requireNonNull(Protobuf.parse(type, input));
                int from = fields.get(2).getInt(header);
                @SuppressWarnings("EnumOrdinal") // the constants are in the order of their wire numbers
                long number = ((Enum<?>) fields.get(0).get(header)).ordinal();
                long written = (Long) message.getField(type.getFields().get(0));
                assertThat(number).as("0 stands for a newer type").isEqualTo(written <= 5 ? written : 0);
                assertThat(type.getFields().stream().map(message::getField))
                        .containsExactly(
                                written,
                                fields.get(1).get(header),
                                ByteString.copyFrom(input, from, input.length - from));
            }
        }
        assertThat(sound).isPositive();
    }

    @Test
    void noDecoderIsLeftOut() throws IOException {
        var known = new ArrayList<>(OTHERS);
        DECODERS.forEach(line -> known.add(line.split(" ", -1)[1].replaceAll(".*\\.", "")));
        try (var files = Files.walk(Path.of("../../bundles"))) {
            var readers = files.filter(file -> file.toString().matches(".*.src.main.java.*\\.java"))
                    .filter(containing("WireReader"))
                    .map(file -> file.getFileName().toString().replace(".java", ""))
                    .toList();
            assertThat(readers)
                    .as("add each new decoder to DECODERS")
                    .isNotEmpty()
                    .isSubsetOf(known);
        }
    }

    private static Predicate<Path> containing(String text) {
        return file -> {
            try {
                return Files.readString(file).contains(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private static void compare(
            Descriptor type, Function<Bytes, Object> decoder, boolean stricter, BiConsumer<Object, byte[]> more) {
        var counts = new int[2];
        forEachInput(type, (input, message) -> {
            var value = decoded(decoder, input);
            counts[value == null ? 0 : 1]++;
            if (message == null) {
                assertThat(value).as("protobuf refuses it").isNull();
                return;
            }
            var canonical = message.toByteArray();
            assertThat(value).isEqualTo(decoded(decoder, Bytes.wrap(canonical)));
            if (!stricter) {
                assertThat(value).as("protobuf accepts it").isNotNull();
                more.accept(Objects.requireNonNull(value), canonical);
            }
        });
        assertThat(counts[0]).as("refused inputs").isGreaterThan(INPUTS / 50);
        assertThat(counts[1]).as("accepted inputs").isGreaterThan(INPUTS / 50);
    }

    /** Passes on each input with its meaning, which is {@code null} if etcd refuses it. */
    private static void forEachInput(Descriptor type, BiConsumer<Bytes, @Nullable DynamicMessage> check) {
        var inputs = new Inputs(SEED);
        // A type with many fields needs more inputs.
        for (int i = INPUTS * (1 + type.getFields().size() / 4); i > 0; i--) {
            var input = inputs.next(type);
            var verdict = Protobuf.rulesOfGo(type, ByteBuffer.wrap(input));
            try {
                if (verdict != Protobuf.Verdict.NOT_COMPARABLE) {
                    check.accept(
                            Bytes.wrap(input),
                            verdict == Protobuf.Verdict.REFUSED ? null : Protobuf.parse(type, input));
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        type.getFullName() + " " + HexFormat.of().formatHex(input) + ": " + e, e);
            }
        }
    }

    private static @Nullable Object decoded(Function<Bytes, Object> decoder, Bytes input) {
        try {
            return decoder.apply(input);
        } catch (WireFormatException e) {
            return null;
        }
    }

    /** Returns a static method, which need not be public, as a function of its last parameter. */
    private static Function<Bytes, Object> method(String owner, String name, String... leading) {
        try {
            var types = leading.length == 0 ? new Class<?>[] {Bytes.class} : new Class<?>[] {String.class, Bytes.class};
            var method = Class.forName("org.kvorum." + owner).getDeclaredMethod(name, types);
            method.setAccessible(true);
            return input -> {
                try {
                    return leading.length == 0 ? method.invoke(null, input) : method.invoke(null, leading[0], input);
                } catch (InvocationTargetException e) {
                    throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            };
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private Descriptor type(String name) {
        return protobuf.asInGo(FILES.stream()
                .flatMap(file -> file.getMessageTypes().stream())
                .filter(type -> type.getFullName().equals(name))
                .findFirst()
                .orElseThrow());
    }

    private Descriptor request(String service, String method) {
        if (service.equals("grpc.health.v1.Health")) {
            // These two have the same fields as the requests of this service.
            return type(method.equals("List") ? "etcdserverpb.StatusRequest" : "etcdserverpb.AuthRoleAddRequest");
        }
        return protobuf.asInGo(FILES.stream()
                .flatMap(file -> file.getServices().stream())
                .filter(found -> found.getFullName().equals(service))
                .findFirst()
                .orElseThrow()
                .findMethodByName(method)
                .getInputType());
    }
}
