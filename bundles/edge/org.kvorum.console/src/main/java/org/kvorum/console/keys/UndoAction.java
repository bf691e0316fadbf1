// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.history.Undo;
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
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestText;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.console.request.ConsoleException;
import org.kvorum.console.request.ConsoleServices;
import org.kvorum.console.request.Query;
import org.kvorum.settings.Setting;
import org.kvorum.text.Json;
import org.kvorum.text.TimeArguments;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an {@link Undo} for a page: first a preview, then the plan that it has shown. Each read and write passes the
 * admission as the page's caller. The steps run one at a time, on a thread that starts with the first. Thread-safe.
 */
public final class UndoAction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UndoAction.class);
    private static final int WAITING_MAX = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A page of pairs may exceed the largest pair by so much. */
    private static final long PAGE_BYTES = 4 << 20;

    private final KvorumMember member;
    private final Environment environment;
    private final ConsoleServices services;
    private final long planBytesMax;
    private final PendingUndos<UndoPreview> plans;

    /** The stop signal of each step that runs or waits. Guarded by this, like the next two. */
    private final Set<CompletableFuture<?>> steps = Collections.newSetFromMap(new IdentityHashMap<>());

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
        this.plans = new PendingUndos<>(loop, environment.random(), planBytesMax);
    }

    /**
     * Responds with the preview for {@code prefix} at {@code time} or {@code revision}, or carries out {@code plan}.
     * With {@code skip}, it only lists further changes of that plan.
     */
    public CompletableFuture<Json> respond(Query query) {
        var prefix = query.bytes("prefix");
        if (prefix.isEmpty()) {
            throw new ConsoleException(
                    ConsoleException.BAD_REQUEST, "Enter a prefix. To undo all keys, use 'kvorumctl undo --all-keys'.");
        }
        var token = query.text("plan");
        boolean writes = !token.isEmpty() && query.text("skip").isEmpty();
        Function<BlockingRpc, Json> step;
        if (token.isEmpty()) {
            var target = target(query);
            step = calls -> preview(calls, prefix, target);
        } else if (writes) {
            step = calls ->
                    plans.take(token, prefix).map(undo -> undo.write(calls)).orElseGet(UndoAction::expired);
        } else {
            long skip = Math.max(0, query.number("skip"));
            step = _ ->
                    plans.find(token, prefix).map(undo -> undo.planned(skip)).orElseGet(UndoAction::expired);
        }
        var keys = KeyRange.prefix(prefix);
        var request = new AdmissionRequest(
                query.method(), List.of(KeyAccess.read(keys)), () -> RequestText.of(keys) + (writes ? "" : " preview"));
        return member.admit(request, query.caller(), () -> {
            var denied = member.users().auth().checkWrite(query.caller().lasting(), keys);
            return denied == null ? start(query.caller(), step) : RequestException.failed(denied);
        });
    }

    private RecoveryTarget target(Query query) {
        var time = query.text("time");
        if (time.isEmpty()
                ? query.number("revision") < 1
                : !query.text("revision").isEmpty()) {
            throw new ConsoleException(
                    ConsoleException.BAD_REQUEST, "Enter either a time, or a revision of at least 1.");
        }
        if (time.isEmpty()) {
            return new RecoveryTarget.Revision(query.number("revision"));
        }
        var zone = ZoneId.getAvailableZoneIds().contains(query.text("zone")) ? ZoneId.of(query.text("zone")) : null;
        try {
            return new RecoveryTarget.Time(
                    TimeArguments.parse(time, environment.clock().instant(), zone));
        } catch (IllegalArgumentException e) {
            throw new ConsoleException(ConsoleException.BAD_REQUEST, "Invalid time: " + e.getMessage() + ".");
        }
    }

    private synchronized CompletableFuture<Json> start(Caller caller, Function<BlockingRpc, Json> step) {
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
        var client = new RpcClient(
                ChannelSource.of(channels.of(caller, responseBytesMax)), Credentials.NONE, Scheduler.system());
        var stop = new CompletableFuture<Void>();
        var calls = new BlockingRpc(() -> client, TIMEOUT, listener -> {
            var _ = stop.thenRun(listener);
        });
        calls.cancelOnStop();
        steps.add(stop);
        return CompletableFuture.supplyAsync(() -> step.apply(calls), worker).whenComplete((response, failure) -> {
            client.scheduler().close();
            ended(stop);
        });
    }

    @SuppressWarnings("CollectionUndefinedEquality") // the set compares by identity
    private synchronized void ended(CompletableFuture<?> step) {
        steps.remove(step);
    }

    private Json preview(BlockingRpc calls, Bytes prefix, RecoveryTarget target) {
        try {
            if (target instanceof RecoveryTarget.Time at) {
                Undo.requirePast(at.time(), environment.clock().instant());
            }
            var undo = new UndoPreview(calls, prefix, target, planBytesMax);
            return undo.planned(0).put("plan", plans.keep(prefix, undo, undo.heapBytes()));
        } catch (AdminException failure) {
            return refused(ConsoleException.sentence(failure.getMessage()));
        } catch (KvorumException error) {
            return refused(sentences(error));
        }
    }

    private static Json expired() {
        return refused("The preview has expired, or was already applied. Create a new one.");
    }

    static String sentences(KvorumException error) {
        if (error.code() == ErrorCode.FUTURE_REVISION) {
            return "This revision does not exist yet.";
        }
        if (error.status() == StatusCode.CANCELED) {
            return "The console is shutting down. Use the console of another member.";
        }
        return error.getMessage().equals(error.code().text())
                ? String.valueOf(
                        ConsoleException.of(new RequestException(error.code())).getMessage())
                : ConsoleException.sentence(error.getMessage().replaceFirst("^etcdserver: ", ""));
    }

    private static Json refused(String sentences) {
        return new Json().put("refused", sentences);
    }

    /** Stops all steps, and waits for their end. */
    @Override
    public void close() {
        EventLoop ending;
        synchronized (this) {
            closed = true;
            List.copyOf(steps).forEach(stop -> stop.complete(null));
            ending = worker;
        }
        if (ending != null) {
            ending.close();
        }
    }
}
