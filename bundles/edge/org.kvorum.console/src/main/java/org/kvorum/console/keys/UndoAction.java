// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Stop;
import org.kvorum.cli.Undo;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.KeyRange;
import org.kvorum.command.RequestText;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.console.request.Base64Text;
import org.kvorum.console.request.ConsoleException;
import org.kvorum.console.request.ConsoleServices;
import org.kvorum.console.request.Query;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code kvorumctl undo} for a page: first a preview, then the plan that it has shown. Each read and write passes
 * the admission as the page's caller. The steps run one at a time, on a thread that starts with the first. Thread-safe.
 */
public final class UndoAction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UndoAction.class);
    private static final int WAITING_MAX = 4;

    /** A page of pairs may exceed the largest pair by so much. */
    private static final long PAGE_BYTES = 4 << 20;

    private final KvorumMember member;
    private final Environment environment;
    private final ConsoleServices services;
    private final long planBytesMax;
    private final PendingUndos plans;

    /** One for each step that runs or waits. Guarded by this, like the next two. */
    private final Set<Stop> steps = new HashSet<>();

    private @Nullable EventLoop worker;
    private boolean closed;

    /**
     * Creates the action.
     *
     * @param loop for timers
     */
    public UndoAction(KvorumMember member, Environment environment, ConsoleServices services, EventLoop loop) {
        this.member = member;
        this.environment = environment;
        this.services = services;
        // The kept plans and the one that is being made take at most half of the reserve.
        this.planBytesMax = environment.memory().part(MemoryBudget.Share.RESERVE) / 4;
        this.plans = new PendingUndos(loop, environment.random(), planBytesMax);
    }

    /** Answers with the preview for {@code prefix} at {@code time} or {@code revision}, or carries out {@code plan}. */
    public CompletableFuture<JsonObject> answer(Query query) {
        var prefix = query.bytes("prefix");
        if (prefix.isEmpty()) {
            throw new ConsoleException(
                    ConsoleException.BAD_REQUEST, "Give a prefix. Only 'kvorumctl undo --all-keys' undoes all keys.");
        }
        var token = query.text("plan");
        Function<Undo.Means, JsonObject> step;
        if (token.isEmpty()) {
            var moment = moment(query);
            step = means -> preview(means, prefix, moment);
        } else {
            step = means -> write(means, prefix, token);
        }
        var keys = KeyRange.prefix(prefix);
        var request = new AdmissionRequest(
                query.method(),
                List.of(KeyAccess.read(keys)),
                () -> RequestText.of(keys) + (token.isEmpty() ? " preview" : ""));
        return member.admit(request, query.caller(), () -> {
            var denied = member.users().auth().checkWrite(query.caller().lasting(), keys);
            return denied == null ? start(query.caller(), step) : RequestException.failed(denied);
        });
    }

    private static RecoveryTarget moment(Query query) {
        boolean byTime = !query.text("time").isEmpty();
        long number = query.number(byTime ? "time" : "revision");
        if (number < 1 || (byTime && !query.text("revision").isEmpty())) {
            throw new ConsoleException(ConsoleException.BAD_REQUEST, "Give either a time, or a revision of 1 or more.");
        }
        return byTime ? new RecoveryTarget.Time(Instant.ofEpochMilli(number)) : new RecoveryTarget.Revision(number);
    }

    private synchronized CompletableFuture<JsonObject> start(Caller caller, Function<Undo.Means, JsonObject> step) {
        var channels = services.channels().orElse(null);
        if (closed || channels == null) {
            return RequestException.failed(ErrorCode.STOPPED);
        }
        if (WAITING_MAX < steps.size()) {
            return CompletableFuture.completedFuture(refused("Other undos are running. Try again later."));
        }
        if (worker == null) {
            worker = environment.newEventLoop("console-undo", failure -> LOG.error("the console failed", failure));
        }
        long responseBytesMax = PAGE_BYTES + services.settings().get(Setting.MAX_REQUEST_BYTES);
        var means = new Undo.Means(channels.of(caller, responseBytesMax), environment, new Stop());
        steps.add(means.stop());
        return CompletableFuture.supplyAsync(() -> step.apply(means), worker)
                .whenComplete((answer, failure) -> ended(means.stop()));
    }

    private synchronized void ended(Stop step) {
        steps.remove(step);
    }

    private JsonObject preview(Undo.Means means, Bytes prefix, RecoveryTarget moment) {
        try {
            var undo = Undo.plan(means, prefix, moment, planBytesMax);
            var answer = report(undo.planned());
            answer.addProperty("plan", plans.keep(prefix, undo));
            return answer;
        } catch (CommandFailure failure) {
            return refused(ConsoleException.sentence(failure.text()));
        } catch (KvorumException error) {
            return refused(sentences(error));
        }
    }

    private JsonObject write(Undo.Means means, Bytes prefix, String token) {
        return plans.take(token, prefix)
                .map(undo -> report(undo.write(means)))
                .orElseGet(() -> refused("The preview is too old, or was carried out already. Make a new one."));
    }

    private static String sentences(KvorumException error) {
        if (error.code() == ErrorCode.FUTURE_REVISION) {
            return "This revision does not exist yet.";
        }
        if (error.status() == StatusCode.CANCELED) {
            return "The console stops. Use that of another member.";
        }
        return error.getMessage().equals(error.code().text())
                ? String.valueOf(
                        ConsoleException.of(new RequestException(error.code())).getMessage())
                : ConsoleException.sentence(error.getMessage().replaceFirst("^etcdserver: ", ""));
    }

    private static JsonObject refused(String sentences) {
        var answer = new JsonObject();
        answer.addProperty("refused", sentences);
        return answer;
    }

    private static JsonObject report(Undo.Report report) {
        var answer = report.stopped()
                .map(error ->
                        refused("The undo has stopped, and a new preview shows what is left. " + sentences(error)))
                .orElseGet(JsonObject::new);
        answer.addProperty("revision", report.revision());
        answer.addProperty("source", report.fromBackup() ? "backup" : "history");
        answer.addProperty("restored", report.counts().getOrDefault(Undo.Action.RESTORE, 0L));
        answer.addProperty("reverted", report.counts().getOrDefault(Undo.Action.REVERT, 0L));
        answer.addProperty("deleted", report.counts().getOrDefault(Undo.Action.DELETE, 0L));
        answer.addProperty("skipped", report.counts().getOrDefault(Undo.Action.SKIP, 0L));
        var changes = new JsonArray();
        report.changes().forEach(change -> changes.add(change(change)));
        answer.add("changes", changes);
        var notes = new JsonArray();
        report.notes().forEach(notes::add);
        answer.add("notes", notes);
        return answer;
    }

    private static JsonObject change(Undo.Change change) {
        var shown = new JsonObject();
        shown.addProperty("key", Base64Text.encode(change.key()));
        shown.addProperty("action", change.action().name().toLowerCase(Locale.ROOT));
        if (!change.reason().isEmpty()) {
            shown.addProperty("reason", change.reason());
        }
        return shown;
    }

    /** Stops all steps, and waits for their end. */
    @Override
    public void close() {
        EventLoop ending;
        synchronized (this) {
            closed = true;
            steps.forEach(Stop::tell);
            ending = worker;
        }
        if (ending != null) {
            ending.close();
        }
    }
}
