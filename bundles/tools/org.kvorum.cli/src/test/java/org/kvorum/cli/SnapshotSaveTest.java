// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.proto.etcdserverpb.MaintenanceGrpc;
import org.kvorum.proto.etcdserverpb.SnapshotRequest;
import org.kvorum.proto.etcdserverpb.SnapshotResponse;

final class SnapshotSaveTest {
    private static final Path FULL = Path.of("/dev/full");

    @TempDir
    Path directory;

    private final CountDownLatch ended = new CountDownLatch(1);
    private Served served;

    /** Sends the first part of a snapshot and never completes. */
    private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> reply) {
            if (reply instanceof ServerCallStreamObserver<SnapshotResponse> call) {
                call.setOnCancelHandler(ended::countDown);
            }
            reply.onNext(SnapshotResponse.newBuilder()
                    .setBlob(ByteString.copyFromUtf8("part"))
                    .build());
        }
    }

    @BeforeEach
    void serve() throws IOException {
        served = new Served(new Maintenance());
    }

    @AfterEach
    void end() {
        served.end();
    }

    @Test
    void showsItsProgressOnlyAtATerminal() throws IOException {
        served.end();
        served = new Served(new MaintenanceGrpc.MaintenanceImplBase() {
            @Override
            public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> reply) {
                var part = SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[1024]));
                reply.onNext(part.setRemainingBytes(1024).build());
                reply.onNext(part.setRemainingBytes(0).build());
                reply.onNext(part.setBlob(ByteString.copyFrom(new byte[32])).build());
                reply.onCompleted();
            }
        });
        String file = directory.resolve("db").toString();

        assertThat(served.run("snapshot", "save", file)).isZero();
        assertThat(served.output()).isEqualTo("Snapshot saved at " + file + "\n");

        assertThat(served.terminal().run("snapshot", "save", file)).isZero();
        assertThat(served.output())
                .containsPattern(
                        "\r 1.0 kB / 2.0 kB \\[={15} {15}] 50% .*B/s *\r 2.0 kB / 2.0 kB \\[={30}] 100% .*B/s *\nSnap");
    }

    @Test
    void failedWriteCancelsTheStream() throws Exception {
        assumeThat(FULL).exists();
        Files.createSymbolicLink(directory.resolve("db.part"), FULL);

        assertThat(served.run("snapshot", "save", directory.resolve("db").toString()))
                .isEqualTo(5);

        assertThat(served.errors()).contains("Error: cannot write " + directory.resolve("db.part"));
        ended.await();
        assertThat(directory).isEmptyDirectory();
    }
}
