// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.env.Futures;
import org.kvorum.api.env.Ticker;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.member.Setting;
import org.kvorum.config.FlagSyntax;

/** Shows the moments that an undo or a restore can reach, in the member's history and in its backup. Thread-safe. */
final class BackupView {
    /** A list of the target is used for so long after it has arrived. To make one may take a hundred requests. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A page waits so long for a list. Its next request finds the list that was begun. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Member member;
    private final Supplier<MemberSettings> settings;
    private final EventLoop loop;
    private final Ticker ticker;

    /** The latest list, which may still be on its way. Guarded by this. */
    private @Nullable CompletableFuture<Listing> latest;

    /**
     * The timelines of the target.
     *
     * @param unreadable the reason if they are not known; otherwise empty
     */
    private record Listing(List<Timeline> timelines, String unreadable, long arrivedNanos) {}

    BackupView(Member member, Supplier<MemberSettings> settings, EventLoop loop, Ticker ticker) {
        this.member = member;
        this.settings = settings;
        this.loop = loop;
        this.ticker = ticker;
    }

    /** Returns the state of the backup, with its timelines. */
    CompletableFuture<JsonObject> show() {
        var listing = listing().copy();
        var late = new Listing(List.of(), "The target has not been listed yet: it is slow, or a restore reads it.", 0);
        var timeout = loop.schedule(PATIENCE, () -> listing.complete(late));
        return listing.thenCombine(new WriteTimes(member).table(), (listed, times) -> {
            timeout.cancel();
            return answer(listed, times);
        });
    }

    private synchronized CompletableFuture<Listing> listing() {
        var kept = latest;
        if (kept == null || (kept.isDone() && KEPT_NANOS < ticker.nanos() - kept.join().arrivedNanos())) {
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
        return Refusal.sentence(String.valueOf(Futures.unwrap(failure).getMessage()));
    }

    private JsonObject answer(Listing listing, RevisionTimes times) {
        var status = member.diagnostics().backup();
        var answer = new JsonObject();
        answer.addProperty("target", FlagSyntax.format(settings.get(), Setting.BACKUP_TO));
        if (status.writing()) {
            answer.addProperty("writer", settings.get().get(Setting.NAME));
        }
        answer.addProperty("lagMillis", status.lag().toMillis());
        status.lastImage().ifPresent(time -> answer.addProperty("lastImage", time.toEpochMilli()));
        status.lastProof().ifPresent(time -> answer.addProperty("lastProof", time.toEpochMilli()));
        answer.add("problems", sentences(status.problems()));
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
        var store = member.keys().store();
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
        var images = new JsonArray();
        timeline.images().forEach(image -> {
            var shown = new JsonObject();
            position(shown, "time", "revision", image.at());
            shown.addProperty("bytes", image.sizeBytes());
            shown.addProperty("usable", image.usable());
            image.verified().ifPresent(time -> shown.addProperty("proven", time.toEpochMilli()));
            images.add(shown);
        });
        var shown = new JsonObject();
        shown.addProperty("id", timeline.id());
        shown.addProperty("current", timeline.id().equals(currentId));
        shown.addProperty("bytes", timeline.sizeBytes());
        shown.add("spans", spans);
        shown.add("images", images);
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
        problems.forEach(problem -> sentences.add(Refusal.sentence(problem)));
        return sentences;
    }
}
