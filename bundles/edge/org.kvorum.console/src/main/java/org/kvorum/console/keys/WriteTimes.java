// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.console.request.Query;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports when this member has applied revisions. */
public record WriteTimes(KvorumMember member) {
    private static final Logger LOG = LoggerFactory.getLogger(WriteTimes.class);
    private static final int REVISIONS_MAX = 500;

    /** Returns the times of {@code revisions}, as far as they are known. */
    public CompletableFuture<Json> list(Query query) {
        var revisions = query.parsed("revisions", WriteTimes::revisions);
        return table().thenApply(table -> {
            var times = new Json();
            for (long revision : revisions) {
                table.of(revision).ifPresent(span -> times.put(Long.toString(revision), interval(span)));
            }
            return new Json().put("times", times);
        });
    }

    /** Returns the table for a request that was admitted; an empty one without a quorum, which the table needs. */
    public CompletableFuture<RevisionTimes> table() {
        if (member.leader() == 0) {
            return CompletableFuture.completedFuture(RevisionTimes.NONE);
        }
        return member.keys().revisionTimes(Caller.process()).exceptionally(failure -> {
            LOG.atDebug().setCause(failure).log("the member did not return its revision timestamps");
            return RevisionTimes.NONE;
        });
    }

    private static List<Long> revisions(String text) {
        var revisions = text.isEmpty()
                ? List.<Long>of()
                : Stream.of(text.split(",", -1)).map(Long::valueOf).toList();
        if (REVISIONS_MAX < revisions.size() || revisions.stream().anyMatch(revision -> revision < 1)) {
            throw new IllegalArgumentException("expected at most " + REVISIONS_MAX + " revisions");
        }
        return revisions;
    }

    private static Json interval(RevisionTimes.Span span) {
        return new Json()
                .put("from", span.from().map(Instant::toEpochMilli))
                .put("to", span.to().toEpochMilli());
    }
}
