// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.etcdserverpb.SnapshotResponse;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.Digests;

/**
 * One call of {@code Maintenance.Snapshot}: sends the database in chunks, and finally the digest of all chunks. A
 * background loop reads the chunks in runs. A run ends when the transport has no more space; the next one starts when
 * there is space again.
 */
final class SnapshotStream implements RequestStream {
    private static final int CHUNK_BYTES = 32 * 1024;

    /** These chunks are read together and sent in a row, so that the transport's loop wakes up once for all of them. */
    private static final int PIECE_CHUNKS = 8;

    /** The same while memory is short, so that a prompt client does not wait for slow ones. */
    private static final int SHORT_PIECE_CHUNKS = 2;

    /** The most pieces of a run, so that other tasks of the same loop do not wait too long. */
    private static final int RUN_PIECES = 8;

    private static final int FIELD_BYTES = 32;

    /**
     * The memory of a call: a piece that is not yet counted as a response, and the page that is being sent, which may
     * have two large values.
     */
    private static final int CALL_BYTES = 2 << 20;

    private final KvorumMember member;
    private final RpcContext context;
    private final ResponseStream out;
    private final MessageDigest digest = Digests.sha256();

    // The next four fields are guarded by this.
    private @Nullable SnapshotContent snapshot;
    private boolean running;
    private boolean wanted;
    private boolean over;

    // The next two fields belong to the current run.
    private long remainingBytes;

    private String version = "";

    SnapshotStream(KvorumMember member, RpcContext context, ResponseStream out) {
        this.context = context;
        this.member = member;
        this.out = out;
    }

    @Override
    public void next(Bytes request) {
        try {
            WireReader.check(request);
        } catch (WireFormatException e) {
            out.fail(RpcException.of(e));
            return;
        }
        if (!context.hold(CALL_BYTES)) {
            out.fail(MemberGate.ERRORS.noMemory());
            return;
        }
        var _ = member.maintenance()
                .snapshot(context.caller())
                .whenComplete(UnexpectedErrors.logged((opened, failure) -> {
                    if (failure != null) {
                        out.fail(RpcException.of(failure));
                    } else {
                        begin(opened);
                    }
                }));
    }

    @Override
    public void cancelled() {
        synchronized (this) {
            over = true;
            if (running) {
                // The run closes the snapshot that it reads.
                return;
            }
        }
        finish();
    }

    @Override
    public void ready() {
        run();
    }

    private void begin(SnapshotContent opened) {
        boolean late;
        synchronized (this) {
            late = over;
            if (!late) {
                snapshot = opened;
                remainingBytes = opened.sizeBytes();
                version = member.status().storageVersion();
            }
        }
        if (late) {
            opened.close();
        } else {
            run();
        }
    }

    /** Starts the next run, or lets the current one continue. */
    private void run() {
        SnapshotContent source;
        synchronized (this) {
            wanted = true;
            if (running || over || snapshot == null) {
                return;
            }
            source = snapshot;
            running = true;
            wanted = false;
        }
        var _ = member.offload(() -> {
            readOn(source);
            return Boolean.TRUE;
        });
    }

    private void readOn(SnapshotContent source) {
        boolean finished;
        try {
            finished = sendRun(source);
        } catch (RuntimeException e) {
            finish();
            out.fail(RpcException.of(e));
            return;
        }
        if (finished) {
            finish();
            LargeMessage.send(List.of(new Chunk(digest.getDigestLength(), blob -> blob.put(digest.digest()))), out);
            out.complete();
            return;
        }
        boolean goOn;
        synchronized (this) {
            running = false;
            // The transport may have space again since the end of the loop above.
            goOn = wanted || hasSpace();
        }
        if (isOver()) {
            finish();
        } else if (goOn) {
            run();
        }
    }

    private boolean hasSpace() {
        return out.isReady(Math.min(remainingBytes, SHORT_PIECE_CHUNKS * CHUNK_BYTES));
    }

    /** Sends chunks while there is space. Returns whether the database is complete. */
    private boolean sendRun(SnapshotContent source) {
        for (int i = 0; i < RUN_PIECES && 0 < remainingBytes; i++) {
            if (isOver() || !hasSpace()) {
                return false;
            }
            var messages = new ArrayList<Chunk>();
            int chunks = out.isReady(Long.MAX_VALUE) ? PIECE_CHUNKS : SHORT_PIECE_CHUNKS;
            while (messages.size() < chunks && 0 < remainingBytes) {
                messages.add(nextChunk(source));
            }
            LargeMessage.send(messages, out);
        }
        return remainingBytes == 0;
    }

    /** Returns the next chunk, which is read directly into the buffer of the transport. */
    private Chunk nextChunk(SnapshotContent source) {
        int length = (int) Math.min(CHUNK_BYTES, remainingBytes);
        remainingBytes -= length;
        return new Chunk(length, blob -> {
            var target = blob.duplicate();
            while (target.hasRemaining()) {
                if (source.read(target) < 0) {
                    throw new IllegalStateException("the database snapshot is truncated");
                }
            }
            digest.update(blob);
        });
    }

    /** A response. */
    private final class Chunk implements LargeMessage {
        private final Bytes head;
        private final int blobBytes;
        private final Consumer<ByteBuffer> blob;
        private final Bytes tail = new WireWriter(FIELD_BYTES)
                .string(SnapshotResponse.VERSION_FIELD_NUMBER, version)
                .toBytesInPlace();

        /** @param blob fills the space for the blob */
        Chunk(int blobBytes, Consumer<ByteBuffer> blob) {
            this.head = new WireWriter(FIELD_BYTES)
                    .varint(SnapshotResponse.REMAINING_BYTES_FIELD_NUMBER, remainingBytes)
                    .beginMessage(SnapshotResponse.BLOB_FIELD_NUMBER, blobBytes)
                    .toBytesInPlace();
            this.blobBytes = blobBytes;
            this.blob = blob;
        }

        @Override
        public long length() {
            return (long) head.length() + blobBytes + tail.length();
        }

        @Override
        public long partBytesMax() {
            return length();
        }

        @Override
        public void read(ByteBuffer target) {
            target.put(head.asByteBuffer());
            blob.accept(target.slice(target.position(), blobBytes));
            target.position(target.position() + blobBytes).put(tail.asByteBuffer());
        }

        @Override
        public void release() {}
    }

    private synchronized boolean isOver() {
        return over;
    }

    private void finish() {
        SnapshotContent done;
        synchronized (this) {
            over = true;
            done = snapshot;
            snapshot = null;
        }
        if (done != null) {
            done.close();
        }
    }
}
