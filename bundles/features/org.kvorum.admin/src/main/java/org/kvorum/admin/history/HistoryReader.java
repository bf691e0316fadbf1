// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.admin.history.KeysAt.Source;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.kvorumpb.RangeBackupRequest;
import org.kvorum.proto.mvccpb.Event;
import org.kvorum.proto.mvccpb.KeyValue;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reads earlier revisions of a range of keys. Needs only the permission to read them. All methods block; they throw a
 * {@link KvorumException} for an error of the member, and an {@link AdminException} if a revision is not available.
 */
public final class HistoryReader {
    /** The first read of a point in time restores it on the member. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(30);

    private final BlockingRpc calls;
    private final KeyRange keys;
    private final Consumer<String> progress;

    /** Receives the changes of a key, oldest first. */
    @ConsumerType
    public interface Listener {
        /**
         * Receives a put or a deletion.
         *
         * @param before the previous pair; {@code null} if there was none, or if it is not known
         */
        void changed(Event event, @Nullable KeyValue before);

        /** Learns that the changes before a revision are compacted. */
        void compacted(long revision);
    }

    /**
     * Creates a reader.
     *
     * @param progress receives a sentence before the backup is read, which may take minutes
     */
    public HistoryReader(BlockingRpc calls, KeyRange keys, Consumer<String> progress) {
        this.calls = calls;
        this.keys = keys;
        this.progress = progress;
    }

    /**
     * Passes on the value of a single key at the first revision, and its changes up to the last one.
     *
     * @return whether there was a value or a change
     */
    public boolean changes(long first, long last, Listener listener) {
        var previous = new AtomicReference<KeyValue>();
        Consumer<Event> once = event -> {
            var before = previous.get();
            if (before == null || before.getModRevision() < event.getKv().getModRevision()) {
                listener.changed(event, event.getKv().getVersion() == 1 ? null : before);
                previous.set(event.getKv());
            }
        };
        for (long compacted = read(first, last, once); compacted != 0; compacted = read(compacted, last, once)) {
            listener.compacted(compacted);
        }
        return previous.get() != null;
    }

    /** Returns 0 after the last change, or the revision of a compaction that has removed the next ones. */
    private long read(long first, long last, Consumer<Event> each) {
        var base = inHistory(first, firstKey(), 1);
        if (base.isEmpty()) {
            return compactRevision();
        }
        base.get()
                .getKvsList()
                .forEach(pair -> each.accept(Event.newBuilder().setKv(pair).build()));
        // The watch begins at the same revision, which may be a deletion.
        return KeyChanges.read(this, first, last, each);
    }

    /**
     * Passes on the keys that differ between two revisions, sorted by key. Compacted revisions come from the backup.
     *
     * @throws IOException or an {@link java.io.UncheckedIOException}, if a temporary file cannot be used
     */
    public void diff(long first, long second, Consumer<Difference> each) throws IOException {
        if (isCompacted(Math.max(first, second))) {
            // Otherwise the member would restore the two revisions in turn, for each page.
            try (var saved = SavedPairs.of(at(first, Source.EITHER).iterator())) {
                Differences.between(saved.read(), at(second, Source.EITHER).iterator())
                        .forEach(each);
            }
        } else {
            Differences.between(
                            at(first, first < second ? Source.EITHER : Source.HISTORY)
                                    .iterator(),
                            at(second, second < first ? Source.EITHER : Source.HISTORY)
                                    .iterator())
                    .forEach(each);
        }
    }

    BlockingRpc calls() {
        return calls;
    }

    ByteString firstKey() {
        return ByteString.copyFrom(keys.key().asByteBuffer());
    }

    private ByteString rangeEnd() {
        return ByteString.copyFrom(keys.rangeEnd().asByteBuffer());
    }

    /** Returns whether a call was rejected for the size of its request or of its response. */
    static boolean isTooLarge(KvorumException refusal) {
        return refusal.code() == ErrorCode.REQUEST_TOO_LARGE
                || (refusal.code() == ErrorCode.OTHER && refusal.status() == StatusCode.RESOURCE_EXHAUSTED);
    }

    /** Returns the current revision. */
    public long currentRevision() {
        return page(0, firstKey(), 1).getHeader().getRevision();
    }

    /** Returns when the revisions were written; no times if the server keeps none, as etcd. */
    public RevisionTimes times() {
        try {
            return RevisionTimes.decode(calls.call(calls.timeout(), ApiMethod.REVISION_TIMES, Bytes.EMPTY));
        } catch (KvorumException refusal) {
            if (refusal.status() == StatusCode.UNIMPLEMENTED) {
                return RevisionTimes.NONE;
            }
            throw refusal;
        }
    }

    /** Returns the keys at a revision. */
    KeysAt at(long revision, Source source) {
        return new KeysAt(this, revision, source);
    }

    boolean isCompacted(long revision) {
        return inHistory(revision, firstKey(), 1).isEmpty();
    }

    /** Reads the pairs from a key on in the member's history; empty if the revision is compacted. */
    Optional<RangeResponse> inHistory(long revision, ByteString from, long limit) {
        try {
            return Optional.of(page(revision, from, limit));
        } catch (KvorumException refusal) {
            if (refusal.code() == ErrorCode.COMPACTED) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    private RangeResponse page(long revision, ByteString from, long limit) {
        var request = RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(rangeEnd())
                .setRevision(revision)
                .setLimit(limit);
        try {
            return 1 < limit
                    ? calls.callForPage(ApiMethod.RANGE, RangeResponse.parser(), request.build())
                    : calls.call(ApiMethod.RANGE, RangeResponse.parser(), request.build());
        } catch (KvorumException refusal) {
            // The pairs may be much larger than those of the page before.
            if (1 < limit && isTooLarge(refusal)) {
                return page(revision, from, limit / 2);
            }
            throw refusal;
        }
    }

    /** Reads the pairs from a key on in the member's backup; empty if it has none. */
    Optional<RangeResponse> inBackup(RecoveryTarget recoveryTarget, ByteString from, long limit) {
        var request = RangeBackupRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(ByteString.copyFrom(keys.rangeEnd().toByteArray()))
                .setLimit(limit);
        switch (recoveryTarget) {
            case RecoveryTarget.Revision at -> request.setRevision(at.revision());
            case RecoveryTarget.Time at -> request.setTimeMs(at.time().toEpochMilli());
            case RecoveryTarget.Latest _, RecoveryTarget.Index _ -> {}
        }
        try {
            var response = calls.call(BACKUP_TIMEOUT, ApiMethod.RANGE_BACKUP, BlockingRpc.encode(request.build()));
            return Optional.of(BlockingRpc.parse(RangeResponse.parser(), response));
        } catch (KvorumException refusal) {
            if (refusal.code() == ErrorCode.NO_BACKUP || refusal.status() == StatusCode.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    /** Says why the backup is needed, because that may take a while. */
    void announceBackup(String reason) {
        progress.accept(reason + " Looking for a backup; reading it may take minutes.");
    }

    /** Returns the oldest revision that can be read, after a compaction. Only a watch reports it, also with etcd. */
    long compactRevision() {
        try (var watch = watchFrom(1)) {
            return KeyChanges.next(watch).getCompactRevision();
        }
    }

    /** Starts a watch. The caller closes it. */
    BlockingWatch watchFrom(long revision) {
        return calls.watch(WatchCreateRequest.newBuilder()
                .setKey(firstKey())
                .setRangeEnd(rangeEnd())
                .setStartRevision(revision)
                .build());
    }
}
