// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.transport.net.ResumeMessage;
import org.kvorum.transport.peer.TransportContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot: a length of eight bytes, the message, and the database up to the end of the body. The file loop
 * writes the database to a file. The connection is not read while too much data waits for the disk.
 *
 * <p>A request that resumes a transfer has only the rest of the database, and a checksum; see {@link ResumeMessage}.
 */
final class SnapshotReceiver implements HttpBody {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final long MESSAGE_BYTES_MAX = 64 << 20;
    private static final int TRUSTED_BYTES = 1 << 20;
    private static final long WAITING_BYTES_MAX = 8 << 20;

    private final HttpExchange exchange;
    private final TransportContext local;
    private final RaftEndpoints endpoints;
    private final IncomingTransfers transfers;
    private final long begunNanos;
    private byte[] head = new byte[Long.BYTES];
    private int headLength;
    private int headWanted = Long.BYTES;
    private boolean lengthKnown;
    private Message.@Nullable InstallSnapshot message;
    private IncomingTransfers.@Nullable Transfer transfer;

    /** Takes the end of the body; {@code null} unless the request resumes a transfer. */
    private @Nullable ByteBuffer checksum;

    private long waitingBytes;
    private long databaseBytes;
    private boolean over;

    SnapshotReceiver(
            HttpExchange exchange, TransportContext local, RaftEndpoints endpoints, IncomingTransfers transfers) {
        this.transfers = transfers;
        this.exchange = exchange;
        this.local = local;
        this.endpoints = endpoints;
        this.begunNanos = local.environment().ticker().nanos();
    }

    @Override
    public void part(Bytes bytes) {
        receive(Unpooled.wrappedBuffer(Backing.array(bytes), Backing.offset(bytes), bytes.length()));
    }

    @Override
    public void receive(ByteBuf content) {
        while (content.isReadable() && message == null && !over) {
            if (fillHead(content)) {
                headDone();
            }
        }
        if (content.isReadable() && !over) {
            store(content);
        }
    }

    private boolean fillHead(ByteBuf content) {
        int count = Math.min(content.readableBytes(), headWanted - headLength);
        if (head.length - headLength < count) {
            head = Arrays.copyOf(head, (int)
                    Math.min(headWanted, Math.max(2L * head.length, (long) headLength + count)));
        }
        content.readBytes(head, headLength, count);
        headLength += count;
        return headLength == headWanted;
    }

    private void headDone() {
        if (lengthKnown) {
            decode(Bytes.wrap(head, 0, headLength));
            head = new byte[0];
            return;
        }
        long length = Bytes.wrap(head, 0, Long.BYTES).longAt(0);
        if (length < 0 || MESSAGE_BYTES_MAX < length) {
            refuse("rafthttp: error limit exceeded");
            return;
        }
        lengthKnown = true;
        headWanted = (int) length;
        headLength = 0;
        head = new byte[(int) Math.min(length, TRUSTED_BYTES)];
        if (length == 0) {
            refuse("empty message");
        }
    }

    private void refuse(String what) {
        over = true;
        var line = endpoints.warning().addKeyValue("remote-snapshot-sender-id", "0");
        line.addKeyValue("error", what).log("failed to decode Raft message");
        endpoints.respond(exchange, 400, "failed to decode raft message (" + what + ")");
    }

    private void decode(Bytes bytes) {
        try {
            var decoded = RaftCodec.decodeMessage(bytes);
            if (decoded instanceof Message.InstallSnapshot snapshot) {
                begin(snapshot);
            } else {
                over = true;
                var from = Long.toHexString(decoded.from());
                var line = endpoints.warning().addKeyValue("remote-snapshot-sender-id", from);
                line.addKeyValue("message-type", decoded.getClass().getSimpleName())
                        .log("unexpected Raft message type");
                endpoints.respond(exchange, 400, "wrong raft message type");
            }
        } catch (WireFormatException e) {
            refuse(String.valueOf(e.getMessage()));
        }
    }

    private void begin(Message.InstallSnapshot snapshot) {
        var offset = ResumeMessage.offset(exchange.requestHeaders());
        // Do not store the database if the member would reject the snapshot at the end anyway.
        if (endpoints.refusal(snapshot).isEmpty()) {
            transfer = open(snapshot, offset).orElse(null);
            if (transfer == null) {
                over = true;
                endpoints.respond(exchange, 409, "no partial database snapshot to resume");
                return;
            }
        }
        message = snapshot;
        var line = LOG.atInfo()
                .addKeyValue("local-member-id", local.headers().localId())
                .addKeyValue("remote-snapshot-sender-id", Long.toHexString(snapshot.from()))
                .addKeyValue("incoming-snapshot-index", snapshot.snapshot().index());
        if (offset.isPresent()) {
            line.addKeyValue("offset", offset.get()).log("resuming incoming database snapshot");
        } else {
            line.log("receiving database snapshot");
        }
        local.traffic().receivedSnapshots().begun(snapshot.from());
    }

    /** Begins a transfer, or resumes one at the offset; empty if there is none to resume. */
    private Optional<IncomingTransfers.Transfer> open(Message.InstallSnapshot snapshot, Optional<Long> offset) {
        var id = ResumeMessage.transfer(exchange.requestHeaders());
        long rest = exchange.bodyLength() < 0 ? -1 : exchange.bodyLength() - Long.BYTES - headLength;
        if (offset.isEmpty()) {
            var size = rest < 0 ? OptionalLong.empty() : OptionalLong.of(rest);
            return Optional.of(transfers.begin(id, snapshot, size, this::interrupt));
        }
        checksum = ByteBuffer.allocate(ResumeMessage.CHECKSUM_BYTES);
        long size = offset.get() + rest - ResumeMessage.CHECKSUM_BYTES;
        return id.flatMap(known -> transfers.resume(known, snapshot, offset.get(), size, this::interrupt));
    }

    private void store(ByteBuf content) {
        databaseBytes += content.readableBytes();
        var target = transfer;
        if (target == null) {
            content.skipBytes(content.readableBytes());
            return;
        }
        long missing = target.file.sizeBytes().orElse(Long.MAX_VALUE) - target.receivedBytes;
        int bytes = (int) Math.min(content.readableBytes(), missing);
        var kept = content.readRetainedSlice(bytes);
        if (checksum != null) {
            checksum.put(content.nioBuffer());
        }
        transfers.received(target, bytes);
        waitingBytes += bytes;
        if (WAITING_BYTES_MAX <= waitingBytes) {
            exchange.connection().config().setAutoRead(false);
        }
        local.files().execute(() -> {
            try {
                boolean written = target.file.write(kept.nioBuffer());
                local.loop().run(() -> stored(bytes, written));
            } finally {
                kept.release();
            }
        });
    }

    private void stored(int bytes, boolean written) {
        waitingBytes -= bytes;
        if (waitingBytes < WAITING_BYTES_MAX / 2) {
            exchange.connection().config().setAutoRead(true);
        }
        if (!written) {
            // The rest need not be sent.
            end();
        }
    }

    @Override
    public void end() {
        var snapshot = message;
        if (over) {
            return;
        }
        over = true;
        if (snapshot == null) {
            refuse("unexpected EOF");
            return;
        }
        var target = transfer;
        if (target == null) {
            finish(snapshot, null);
            return;
        }
        transfers.finished(target);
        var expected = checksum;
        local.files().execute(() -> {
            if (expected != null) {
                target.file.requireChecksum(expected.getInt(0));
            }
            var failure = target.file.commit(file ->
                    local.handler().checkDatabase(file, snapshot.snapshot().index()));
            local.loop().run(() -> finish(snapshot, failure));
        });
    }

    private void finish(Message.InstallSnapshot snapshot, @Nullable String failure) {
        long nanos = local.environment().ticker().nanos() - begunNanos;
        long from = snapshot.from();
        transfers.saved(failure);
        if (failure != null) {
            LOG.atWarn()
                    .addKeyValue("remote-snapshot-sender-id", Long.toHexString(from))
                    .addKeyValue("error", failure)
                    .log("failed to save incoming database snapshot");
            local.traffic().receivedSnapshots().over(from, false, nanos);
            endpoints.respond(exchange, 500, "failed to save KV snapshot (" + failure + ")");
            return;
        }
        local.traffic().received(from, databaseBytes);
        LOG.atInfo()
                .addKeyValue("remote-snapshot-sender-id", Long.toHexString(from))
                .addKeyValue("incoming-snapshot-index", snapshot.snapshot().index())
                .addKeyValue("bytes", databaseBytes)
                .log("received and saved database snapshot");
        endpoints.process(
                exchange, snapshot, taken -> local.traffic().receivedSnapshots().over(from, taken, nanos));
    }

    @Override
    public void disconnected() {
        if (over) {
            return;
        }
        over = true;
        var snapshot = message;
        if (snapshot != null) {
            LOG.atWarn()
                    .addKeyValue("remote-snapshot-sender-id", Long.toHexString(snapshot.from()))
                    .addKeyValue("bytes", databaseBytes)
                    .log("incoming database snapshot is truncated");
            local.traffic()
                    .receivedSnapshots()
                    .over(snapshot.from(), false, local.environment().ticker().nanos() - begunNanos);
        }
        if (transfer != null) {
            transfers.suspend(transfer);
        }
    }

    private void interrupt() {
        disconnected();
        exchange.abort();
    }
}
