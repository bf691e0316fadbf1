// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.support.Await.await;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.transport.net.ResumeMessage;

/** The receiver's side of a resumed transfer, with a sender that does what the test wants. */
final class IncomingTransfersTest {
    private static final String DATABASE = "the whole database";
    private static final int PART = 4;

    @TempDir
    Path directory;

    @Test
    void theQuestionEndsAConnectionThatSeemsToBeOpen() throws Exception {
        try (var node = Node.patient(0xa, directory);
                var first = begin(node, "1")) {
            assertThat(offset(node, "1")).contains("4");
            assertThat(first.getInputStream().read()).isEqualTo(-1);
            assertThat(resume(node, "1", snapshot(7), PART, DATABASE)).isEqualTo(204);
            assertThat(node.snapDirectory.resolve("0000000000000007.snap.db")).hasContent(DATABASE);
            assertThat(node.messages).containsExactly(snapshot(7));
            assertThat(offset(node, "1")).isEmpty();
        }
    }

    @Test
    void onlyTheExactContinuationIsTaken() throws Exception {
        try (var node = Node.patient(0xa, directory)) {
            begin(node, "1").close();
            assertThat(offset(node, "1")).isPresent();
            assertThat(resume(node, "2", snapshot(7), PART, DATABASE)).isEqualTo(409);
            assertThat(resume(node, "1", snapshot(8), PART, DATABASE)).isEqualTo(409);
            assertThat(resume(node, "1", snapshot(7), PART + 1, DATABASE)).isEqualTo(409);
            assertThat(resume(node, "1", snapshot(7), PART, DATABASE + " and more"))
                    .isEqualTo(409);
            assertThat(resume(node, "1", snapshot(7), PART, "THE whole database"))
                    .isEqualTo(500);
            assertThat(sizes(node)).isEmpty();
            assertThat(node.messages).isEmpty();
        }
    }

    @Test
    void anotherTransferDeletesThePartThatWaits() throws Exception {
        try (var node = Node.patient(0xa, directory)) {
            begin(node, "1").close();
            assertThat(offset(node, "1")).isPresent();
            assertThat(new Wire(node)
                            .post("/raft/snapshot", body(snapshot(8), "other"))
                            .statusCode())
                    .isEqualTo(204);
            assertThat(offset(node, "1")).isEmpty();
            assertThat(sizes(node)).containsExactly(5L);
        }
    }

    @Test
    void aPartIsDeletedAfterAWhile() throws Exception {
        try (var node = Node.hasty(0xa, directory)) {
            begin(node, "1").close();
            await("the part is deleted", () -> sizes(node).isEmpty());
            assertThat(offset(node, "1")).isEmpty();
        }
    }

    @Test
    void aPartIsDeletedWhenTheMemberStops() throws Exception {
        var node = Node.patient(0xa, directory);
        try (node) {
            begin(node, "1").close();
            assertThat(offset(node, "1")).isPresent();
        }
        assertThat(sizes(node)).isEmpty();
    }

    @Test
    void nothingIsKeptForASenderThatCannotResume() throws Exception {
        try (var node = Node.patient(0xa, directory)) {
            begin(node, "").close();
            await("the part is deleted", () -> sizes(node).isEmpty());
        }
    }

    /** Sends the first part of the database, and waits until it is in a file. */
    private static Socket begin(Node node, String transfer) throws IOException {
        var whole = body(snapshot(7), DATABASE);
        var head = "POST /raft/snapshot HTTP/1.1\r\nHost: a\r\nX-Server-Version: 3.7.5\r\nX-Etcd-Cluster-ID: c1\r\n"
                + (transfer.isEmpty() ? "" : ResumeMessage.TRANSFER + ": " + transfer + "\r\n")
                + "Content-Length: " + whole.length() + "\r\n\r\n";
        var socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        var part = body(snapshot(7), DATABASE.substring(0, PART));
        socket.getOutputStream().write(Bytes.utf8(head).concat(part).toByteArray());
        await("the part has arrived", () -> sizes(node).equals(List.of((long) PART)));
        return socket;
    }

    private static Optional<String> offset(Node node, String transfer) throws Exception {
        return new Wire(node)
                .with(ResumeMessage.TRANSFER, transfer)
                .get(ResumeMessage.PATH)
                .headers()
                .firstValue(ResumeMessage.OFFSET);
    }

    private static int resume(Node node, String transfer, Message message, int offset, String database)
            throws Exception {
        var checksum = Bytes.bigEndian((long) Castagnoli.update(0, Bytes.utf8(database)))
                .slice(4, 8);
        return new Wire(node)
                .with(ResumeMessage.TRANSFER, transfer)
                .with(ResumeMessage.OFFSET, Integer.toHexString(offset))
                .post(
                        "/raft/snapshot",
                        body(message, database.substring(offset)).concat(checksum))
                .statusCode();
    }

    private static Message snapshot(long index) {
        return new Message.InstallSnapshot(0xa, 0xb, 3, new Snapshot(index, 3, ConfState.EMPTY, Bytes.EMPTY));
    }

    private static Bytes body(Message message, String database) {
        var bytes = RaftCodec.encode(message);
        return Bytes.bigEndian(bytes.length()).concat(bytes).concat(Bytes.utf8(database));
    }

    private static List<Long> sizes(Node node) {
        var files = node.snapDirectory.toFile().listFiles();
        return files == null ? List.of() : Stream.of(files).map(File::length).toList();
    }
}
