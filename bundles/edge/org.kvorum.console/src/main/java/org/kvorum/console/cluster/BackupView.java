// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Duration;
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
import org.kvorum.console.request.MemberNames;
import org.kvorum.settings.Setting;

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
    public CompletableFuture<JsonObject> show() {
        var listing = listing().copy();
        var late = new Listing(
                List.of(), "The backup target has not been listed yet: it is slow, or a restore is reading it.", 0);
        var timeout = statusSource.loop().schedule(TIMEOUT, () -> listing.complete(late));
        var times = new WriteTimes(member).table();
        var writer = writer();
        return CompletableFuture.allOf(listing, times, writer).thenApply(all -> {
            timeout.cancel();
            return answer(listing.join(), times.join(), writer.join());
        });
    }

    /** Finds the writer of this member's target; completes with none if no member that responds writes it. */
    private CompletableFuture<Optional<Writer>> writer() {
        var target = member.diagnostics().backup().target();
        var members =
                target.isEmpty() ? List.<MemberInfo>of() : member.cluster().members();
        var statusSources = new StatusSources(member, members, statusSource);
        var writer = new CompletableFuture<Optional<Writer>>();
        var questions = members.stream()
                .map(info -> statusSources.inspect(info).thenAccept(told -> {
                    if (told.backup().writing() && told.backup().target().equals(target)) {
                        writer.complete(Optional.of(new Writer(MemberNames.of(info), told.backup())));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused =
                CompletableFuture.allOf(questions).whenComplete((all, silent) -> writer.complete(Optional.empty()));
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

    private JsonObject answer(Listing listing, RevisionTimes times, Optional<Writer> writer) {
        var own = member.diagnostics().backup();
        var status = writer.map(Writer::status).orElse(own);
        var answer = new JsonObject();
        answer.addProperty("target", FlagSyntax.format(statusSource.services().settings(), Setting.BACKUP_TO));
        writer.ifPresent(found -> answer.addProperty("writer", found.name()));
        answer.addProperty("lagMillis", status.lag().toMillis());
        status.lastSnapshot().ifPresent(time -> answer.addProperty("lastSnapshot", time.toEpochMilli()));
        status.lastVerification().ifPresent(time -> answer.addProperty("lastVerification", time.toEpochMilli()));
        var problems = Stream.concat(status.problems().stream(), own.problems().stream());
        answer.add("problems", sentences(problems.distinct().toList()));
        answer.add("history", history(times));
        var timelines = new JsonArray();
        listing.timelines().forEach(timeline -> timelines.add(timeline(timeline, status.timeline())));
        answer.add("timelines", timelines);
        if (!listing.unreadable().isEmpty()) {
            answer.addProperty("unreadable", listing.unreadable());
        }
        return answer;
    }

    private JsonObject history(RevisionTimes times) {
        var store = member.keys();
        long first = Math.max(1, store.compactRevision());
        var history = new JsonObject();
        history.addProperty("firstRevision", first);
        history.addProperty("lastRevision", store.revision());
        // Rounded up, so that an undo to this time finds that revision and not the one before.
        times.of(first).ifPresent(span -> history.addProperty("from", span.to().toEpochMilli() + 1));
        return history;
    }

    private static JsonObject timeline(Timeline timeline, String currentId) {
        var spans = new JsonArray();
        timeline.spans().forEach(span -> {
            var shown = new JsonObject();
            position(shown, "from", "firstRevision", span.from());
            position(shown, "to", "lastRevision", span.to());
            spans.add(shown);
        });
        var snapshots = new JsonArray();
        timeline.snapshots().forEach(snapshot -> {
            var shown = new JsonObject();
            position(shown, "time", "revision", snapshot.at());
            shown.addProperty("bytes", snapshot.sizeBytes());
            shown.addProperty("usable", snapshot.usable());
            snapshot.verified().ifPresent(time -> shown.addProperty("verified", time.toEpochMilli()));
            snapshots.add(shown);
        });
        var shown = new JsonObject();
        shown.addProperty("id", timeline.id());
        shown.addProperty("current", timeline.id().equals(currentId));
        shown.addProperty("bytes", timeline.sizeBytes());
        shown.add("spans", spans);
        shown.add("snapshots", snapshots);
        shown.add("problems", sentences(timeline.problems()));
        return shown;
    }

    private static void position(JsonObject shown, String timeName, String revisionName, Position position) {
        shown.addProperty(timeName, position.time().toEpochMilli());
        if (position.revision() != 0) {
            shown.addProperty(revisionName, position.revision());
        }
    }

    private static JsonArray sentences(List<String> problems) {
        var sentences = new JsonArray();
        problems.forEach(problem -> sentences.add(ConsoleException.sentence(problem)));
        return sentences;
    }
}
