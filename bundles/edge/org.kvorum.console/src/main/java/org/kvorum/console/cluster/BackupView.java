// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.config.FlagSyntax;
import org.kvorum.console.keys.WriteTimes;
import org.kvorum.console.request.ConsoleException;
import org.kvorum.settings.Setting;
import org.kvorum.text.Json;

/** Shows the recovery window of an undo or a restore, in the member's history and in its backup. Thread-safe. */
public final class BackupView {
    /** How long a listing of the target is cached. One listing may take a hundred requests. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A page waits this long for a listing. Its next request finds the listing that is running. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final KvorumMember member;
    private final StatusSource statusSource;
    private final Ticker ticker;

    /** The latest list, which may still be on its way. Guarded by this. */
    private @Nullable CompletableFuture<Listing> latest;

    /**
     * The timelines of the target.
     *
     * @param unreadable the reason if they are not known; otherwise empty
     */
    private record Listing(List<Timeline> timelines, String unreadable, long arrivedNanos) {}

    /** The member that writes the backup. Only it knows the lag exactly, and why writes fail. */
    private record Writer(String name, BackupStatus status) {}

    public BackupView(KvorumMember member, StatusSource statusSource, Ticker ticker) {
        this.member = member;
        this.statusSource = statusSource;
        this.ticker = ticker;
    }

    /** Returns the state of the backup, with its timelines. */
    public CompletableFuture<Json> show() {
        var listing = listing().copy();
        var late = new Listing(
                List.of(), "The backup target has not been listed yet: it is slow, or a restore is reading it.", 0);
        var timeout = statusSource.loop().schedule(TIMEOUT, () -> listing.complete(late));
        var times = new WriteTimes(member).table();
        var writer = writer();
        return CompletableFuture.allOf(listing, times, writer).thenApply(all -> {
            timeout.cancel();
            return respond(listing.join(), times.join(), writer.join());
        });
    }

    /** Finds the writer of this member's target; completes with none if no member that responds writes it. */
    private CompletableFuture<Optional<Writer>> writer() {
        var target = member.diagnostics().backup().target();
        var members =
                target.isEmpty() ? List.<MemberInfo>of() : member.cluster().members();
        var statusSources = new StatusSources(member, members, statusSource);
        var writer = new CompletableFuture<Optional<Writer>>();
        var queries = members.stream()
                .map(info -> statusSources.inspect(info).thenAccept(told -> {
                    if (told.backup().writing() && told.backup().target().equals(target)) {
                        writer.complete(Optional.of(new Writer(info.label(), told.backup())));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(queries).whenComplete((all, silent) -> writer.complete(Optional.empty()));
        return writer;
    }

    private synchronized CompletableFuture<Listing> listing() {
        var kept = latest;
        if (kept == null
                || (kept.isDone() && KEPT_NANOS < ticker.nanos() - kept.join().arrivedNanos())) {
            kept = member.diagnostics()
                    .backupTimelines()
                    .handle((timelines, failure) -> failure == null
                            ? new Listing(timelines, "", ticker.nanos())
                            : new Listing(List.of(), sentence(failure), ticker.nanos()));
            latest = kept;
        }
        return kept;
    }

    private static String sentence(Throwable failure) {
        return ConsoleException.sentence(String.valueOf(Futures.unwrap(failure).getMessage()));
    }

    private Json respond(Listing listing, RevisionTimes times, Optional<Writer> writer) {
        var own = member.diagnostics().backup();
        var status = writer.map(Writer::status).orElse(own);
        var response = new Json()
                .put("target", FlagSyntax.format(statusSource.services().settings(), Setting.BACKUP_TO));
        writer.ifPresent(found -> response.put("writer", found.name()));
        response.put("lagMillis", status.lag().toMillis());
        status.lastSnapshot().ifPresent(time -> response.put("lastSnapshot", time.toEpochMilli()));
        status.lastVerification().ifPresent(time -> response.put("lastVerification", time.toEpochMilli()));
        var problems = Stream.concat(status.problems().stream(), own.problems().stream());
        response.put("problems", sentences(problems.distinct().toList()));
        response.put("history", history(times));
        var timelines = listing.timelines().stream()
                .map(timeline -> timeline(timeline, status.timeline()))
                .toList();
        return response.put("timelines", timelines).putNonEmpty("unreadable", listing.unreadable());
    }

    private Json history(RevisionTimes times) {
        var store = member.keys();
        long first = Math.max(1, store.compactRevision());
        var history = new Json().put("firstRevision", first).put("lastRevision", store.revision());
        // Rounded up, so that an undo to this time finds that revision and not the one before.
        times.of(first).ifPresent(span -> history.put("from", span.to().toEpochMilli() + 1));
        return history;
    }

    private static Json timeline(Timeline timeline, String currentId) {
        var spans = timeline.spans().stream()
                .map(span -> position(
                        position(new Json(), "from", "firstRevision", span.from()), "to", "lastRevision", span.to()))
                .toList();
        var snapshots = timeline.snapshots().stream()
                .map(snapshot -> position(new Json(), "time", "revision", snapshot.at())
                        .put("bytes", snapshot.sizeBytes())
                        .put("usable", snapshot.usable())
                        .put("verified", snapshot.verified().map(Instant::toEpochMilli)))
                .toList();
        return new Json()
                .put("id", timeline.id())
                .put("current", timeline.id().equals(currentId))
                .put("bytes", timeline.sizeBytes())
                .put("spans", spans)
                .put("snapshots", snapshots)
                .put("problems", sentences(timeline.problems()));
    }

    private static Json position(Json shown, String timeName, String revisionName, Position position) {
        return shown.put(timeName, position.time().toEpochMilli()).putNonEmpty(revisionName, position.revision());
    }

    private static List<String> sentences(List<String> problems) {
        return problems.stream().map(ConsoleException::sentence).toList();
    }
}
