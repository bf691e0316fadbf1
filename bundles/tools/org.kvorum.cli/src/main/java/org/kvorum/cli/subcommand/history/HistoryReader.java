// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.BlockingWatch;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.KeySpan;
import org.kvorum.cli.subcommand.history.KeysAt.Source;
import org.kvorum.command.KeyRange;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * Asks a cluster about the past of a range of keys. Needs only the permission to read them. All methods block, and
 * throw a {@link KvorumException} for an error.
 */
record HistoryReader(Invocation call, KeySpan span) {
    /** The first read of a moment restores it on the member. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(30);

    /** Returns the current revision. */
    long currentRevision() {
        return page(0, span.key(), 1).getHeader().getRevision();
    }

    /** Returns when the revisions were written; no times if the server keeps none, as etcd. */
    RevisionTimes times() {
        var client = call.client();
        try {
            return RevisionTimes.decode(client.askQuietly(client.timeout(), ApiMethod.REVISION_TIMES, Bytes.EMPTY));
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
        return inHistory(revision, span.key(), 1).isEmpty();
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
                .setRangeEnd(span.end())
                .setRevision(revision)
                .setLimit(limit);
        try {
            return call.client().askQuietly(ApiMethod.RANGE, RangeResponse.parser(), request.build());
        } catch (KvorumException refusal) {
            // The pairs may be much larger than those of the page before.
            if (1 < limit && HistorySupport.isTooLarge(refusal)) {
                return page(revision, from, limit / 2);
            }
            throw refusal;
        }
    }

    /** Reads the pairs from a key on in the member's backup; empty if it has none. */
    Optional<RangeResponse> inBackup(RecoveryTarget moment, ByteString from, long limit) {
        var keys = new KeyRange(
                Bytes.wrap(from.toByteArray()), Bytes.wrap(span.end().toByteArray()));
        var request = new BackupRange(keys, limit, moment).encode();
        try {
            var response = call.client().askQuietly(BACKUP_TIMEOUT, ApiMethod.RANGE_BACKUP, request);
            return Optional.of(BlockingClient.parse(RangeResponse.parser(), response));
        } catch (KvorumException refusal) {
            if (refusal.code() == ErrorCode.NO_BACKUP || refusal.status() == StatusCode.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    /** Says why the backup is needed, because that may take a while. */
    void announceBackup(String reason) {
        call.errors()
                .line(reason + " Looking for a backup; to read it may take minutes.")
                .flush();
    }

    /** Returns the oldest revision that can be read, after a compaction. Only a watch tells it, also at etcd. */
    long compactRevision() {
        try (var watch = watchFrom(1)) {
            return KeyChanges.next(watch).getCompactRevision();
        }
    }

    /** Starts a watch. The caller closes it. */
    BlockingWatch watchFrom(long revision) {
        return new BlockingWatch(
                call,
                WatchCreateRequest.newBuilder()
                        .setKey(span.key())
                        .setRangeEnd(span.end())
                        .setStartRevision(revision)
                        .build());
    }
}
