// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.LeaseView;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestOp;
import org.kvorum.command.RequestText;
import org.kvorum.command.TxnRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.text.GoDuration;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a line in JSON for each request that the policy includes, and for each rejected login and request. It contains
 * keys, but never values or passwords. Every field has a bound. Thread-safe; its own thread writes the file.
 */
final class AuditLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int WAITING_MAX = 10_000;
    private static final int FIELD_CHARS_MAX = 256;
    private static final int REFUSED_CHARS_MAX = 512;
    private static final int CHANGED_CHARS_MAX = 4096;
    private static final Duration FLOOD_INTERVAL = Duration.ofMinutes(1);

    private static final Set<ErrorCode> DENIALS = Set.of(
            ErrorCode.PERMISSION_DENIED,
            ErrorCode.INVALID_AUTH_TOKEN,
            ErrorCode.USER_EMPTY,
            ErrorCode.USER_NOT_FOUND,
            ErrorCode.AUTH_OLD_REVISION,
            ErrorCode.AUTH_FAILED,
            ErrorCode.NO_PASSWORD_USER);

    private final AuditPolicy policy;
    private final AuthView auth;
    private final LeaseView lessor;
    private final AuditFile file;
    private final InstantSource clock;
    private final Ticker ticker;
    private final EventLoop writer;
    private final CounterSeries dropped;
    private final FloodControl floods = new FloodControl();
    private final Semaphore room = new Semaphore(WAITING_MAX);
    private volatile boolean closed;
    private boolean broken;

    /**
     * Opens the file.
     *
     * @param name the name of the file, or {@code stdout}
     * @throws IOException if it cannot be written
     */
    AuditLog(String name, AuditPolicy policy, AuthView auth, LeaseView lessor, Metrics metrics, Environment environment)
            throws IOException {
        this.policy = policy;
        this.auth = auth;
        this.lessor = lessor;
        this.file = new AuditFile(name, policy);
        this.clock = environment.clock();
        this.ticker = environment.ticker();
        this.dropped = metrics.counter(
                        "kvorum_audit_dropped_total",
                        "Total number of audit log lines that were dropped because the buffer was full.")
                .with();
        this.writer = environment.newEventLoop(
                "kvorum-audit", failure -> LOG.error("the audit log writer has stopped", failure));
        writer.schedule(FLOOD_INTERVAL, this::endInterval);
    }

    /**
     * Begins the line of a request. This must come before the request runs, because a revoked lease no longer has keys.
     */
    Entry begin(AdmissionRequest request, Caller caller) {
        return new Entry(request, caller);
    }

    /** A request that runs. */
    final class Entry implements RequestPolicy.Completion {
        private final AdmissionRequest request;
        private final Caller caller;
        private final long begunNanos = ticker.nanos();

        /**
         * For each rule that includes the request, the keys that make it do so: the first ones that are written, or
         * else that are read.
         */
        private final Map<AuditPolicy.Rule, KeyRange> reasons = new LinkedHashMap<>();

        private final boolean included;

        private Entry(AdmissionRequest request, Caller caller) {
            this.request = request;
            this.caller = caller;
            boolean changes = select(true);
            boolean hasKeys = select(false) || changes;
            boolean writes = request.method().writes() && !request.method().equals(ApiMethod.TXN);
            this.included = hasKeys ? !reasons.isEmpty() : policy.includes(caller.clientName(), writes);
        }

        /** Applies the rules to the keys that may change, or to the others. Returns whether there are any. */
        private boolean select(boolean changed) {
            boolean any = false;
            for (var touch : request.touches()) {
                if (touch.changes() == changed && touch.kind() != KeyAccess.Kind.KEEP) {
                    for (var keys : keys(touch)) {
                        any = true;
                        var rule = policy.including(caller.clientName(), keys, changed);
                        if (rule != null) {
                            reasons.putIfAbsent(rule, keys);
                        }
                    }
                }
            }
            return any;
        }

        /** Of a lease's keys that have the same prefixes of the policy, returns only the first. */
        private List<KeyRange> keys(KeyAccess touch) {
            if (touch.lease() == 0) {
                return List.of(touch.keys());
            }
            var keys = new ArrayList<KeyRange>();
            boolean worthwhile = policy.hasPrefixes() && auth.checkUser(caller) == null;
            var key = worthwhile ? lessor.firstKey(touch.lease(), Bytes.EMPTY) : null;
            while (key != null) {
                keys.add(KeyRange.single(key));
                var next = policy.boundAfter(key);
                key = next == null ? null : lessor.firstKey(touch.lease(), next);
            }
            return List.copyOf(keys);
        }

        /** Writes the line, if the policy includes it or the request was denied. */
        @Override
        public void end(@Nullable Object reply, @Nullable Throwable thrown) {
            var failure = thrown == null ? refusalIn(reply) : Futures.unwrap(thrown);
            var code = failure instanceof RequestException refused ? refused.error() : null;
            boolean denied = code != null && DENIALS.contains(code);
            if (!included && !denied) {
                return;
            }
            boolean login = failure == null && request.method().equals(ApiMethod.AUTHENTICATE);
            boolean cheap = denied || code == ErrorCode.LIMIT_REACHED || (auth.checkUser(caller) != null && !login);
            var error = failure == null ? null : RpcException.of(failure);
            if (!cheap || floods.allows(cut(UsageAccounts.client(caller), FIELD_CHARS_MAX))) {
                add(line(reply, error, cheap));
            }
            if (request.command() instanceof TxnRequest txn
                    && request.text().get().endsWith("... ")) {
                if (reply instanceof ApplyResult.Kv kv && kv.result() instanceof WriteResult.Txn result) {
                    var keys = new KeyLines("changed", result.revision());
                    addChanges(txn, result, keys);
                    keys.flush();
                } else if (!cheap
                        && error != null
                        && new KvorumException(error.code(), error.text()).isIndeterminate()) {
                    // It may be applied all the same, with either branch.
                    var keys = new KeyLines("maybe-changed", 0);
                    addWrites(txn, keys);
                    keys.flush();
                }
            }
        }

        private void addWrites(TxnRequest txn, KeyLines keys) {
            for (var branch : List.of(txn.success(), txn.failure())) {
                for (var op : branch) {
                    switch (op) {
                        case RequestOp.Put put ->
                            keys.append(KeyRange.single(put.request().key()));
                        case RequestOp.DeleteRange delete ->
                            keys.append(delete.request().range());
                        case RequestOp.Txn nested -> addWrites(nested.request(), keys);
                        case RequestOp.Range _, RequestOp.Unset _ -> {}
                    }
                }
            }
        }

        /**
         * Lists what a transaction has really changed, because its text was truncated. These lines cost their client
         * space in the database, so it cannot flood with them.
         */
        private void addChanges(TxnRequest txn, WriteResult.Txn result, KeyLines keys) {
            var branch = result.succeeded() ? txn.success() : txn.failure();
            for (int i = 0; i < result.responses().size(); i++) {
                var response = result.responses().get(i);
                switch (branch.get(i)) {
                    case RequestOp.Put put ->
                        keys.append(KeyRange.single(put.request().key()));
                    case RequestOp.DeleteRange delete
                    when response instanceof WriteResult.Deleted done && 0 < done.deleted() ->
                        keys.append(delete.request().range());
                    case RequestOp.Txn nested
                    when response instanceof WriteResult.Txn inner -> addChanges(nested.request(), inner, keys);
                    case RequestOp.Range _, RequestOp.DeleteRange _, RequestOp.Txn _, RequestOp.Unset _ -> {}
                }
            }
        }

        /** Additional lines with the written keys that a rule selects. */
        private final class KeyLines {
            private final StringBuilder keys = new StringBuilder();
            private final String field;

            /** 0 if it is unknown. */
            private final long revision;

            KeyLines(String field, long revision) {
                this.field = field;
                this.revision = revision;
            }

            void append(KeyRange written) {
                if (policy.including(caller.clientName(), written, true) != null
                        && CHANGED_CHARS_MAX
                                < keys.append(RequestText.of(written)).length()) {
                    flush();
                }
            }

            void flush() {
                if (!keys.isEmpty()) {
                    var line = start().put("user", cut(caller.clientName(), FIELD_CHARS_MAX));
                    line.put(field, keys.toString().strip());
                    add((revision == 0 ? line : line.put("revision", revision)).toString());
                    keys.setLength(0);
                }
            }
        }

        /** The text of a long transaction, and that of a lease, may not show the keys that matched a rule. */
        private String keysMissingIn(String text) {
            return reasons.values().stream()
                    .map(keys -> RequestText.of(keys).strip())
                    .filter(keys -> !text.contains(keys))
                    .collect(Collectors.joining(" "));
        }

        private String line(@Nullable Object reply, @Nullable RpcException error, boolean brief) {
            var call = caller.call();
            var remote = call == null ? "" : call.remoteAddress();
            var text = request.text().get().strip();
            var line = start();
            line.put("user", cut(caller.clientName(), FIELD_CHARS_MAX));
            line.put("remote", remote.isEmpty() && caller.kind() == Caller.Kind.PROCESS ? "process" : remote);
            line.put("method", call == null ? request.method().path() : call.method());
            line.put("request", brief ? cut(text, REFUSED_CHARS_MAX) : text);
            var hidden = brief ? "" : keysMissingIn(text);
            if (!hidden.isEmpty()) {
                line.put("keys", hidden);
            }
            putOutcome(line, reply);
            line.put("code", error == null ? 0 : error.code().number());
            if (error != null) {
                line.put("error", cut(error.text(), FIELD_CHARS_MAX));
            }
            line.put("took", GoDuration.format(Duration.ofNanos(ticker.nanos() - begunNanos)));
            return line.toString();
        }
    }

    /** Returns the error that a member returns as a result; {@code null} for none. */
    private static @Nullable RequestException refusalIn(@Nullable Object reply) {
        var result = reply instanceof ApplyResult.Kv kv ? kv.result() : reply;
        return switch (result) {
            case WriteResult.Refused refused -> new RequestException(refused.error());
            case RangeResult.Compacted _ -> new RequestException(ErrorCode.COMPACTED);
            case RangeResult.FutureRevision _ -> new RequestException(ErrorCode.FUTURE_REVISION);
            case null, default -> null;
        };
    }

    /** Adds the fields for what a request has done. */
    private static void putOutcome(Json line, @Nullable Object reply) {
        var result = reply instanceof ApplyResult.Kv kv ? kv.result() : reply;
        if (result instanceof WriteResult.Txn txn) {
            line.put("revision", txn.revision()).put("succeeded", txn.succeeded());
        } else if (result instanceof WriteResult.Deleted deleted) {
            line.put("revision", deleted.revision()).put("deleted", deleted.deleted());
        } else if (result instanceof ApplyResult.LeaseGranted granted) {
            line.put("revision", granted.revision()).put("lease", Long.toString(granted.id()));
        } else if (result instanceof MemberChange change && change.member().isPresent()) {
            line.put("member", Long.toHexString(change.member().get().id()));
        } else if (result instanceof RangeResult.Rows rows) {
            line.put("revision", rows.revision());
        } else if (reply instanceof ApplyResult applied) {
            line.put("revision", applied.revision());
        }
    }

    private Json start() {
        return new Json().put("ts", clock.instant());
    }

    private static String cut(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }

    boolean blocks() {
        return policy.blocks();
    }

    private void add(String line) {
        if (blocks() && !closed) {
            room.acquireUninterruptibly();
        } else if (closed || !room.tryAcquire()) {
            dropped.increment();
            return;
        }
        writer.execute(() -> {
            room.release();
            write(line);
        });
    }

    private void endInterval() {
        writer.schedule(FLOOD_INTERVAL, this::endInterval);
        summarize();
    }

    private void summarize() {
        floods.reset().forEach((client, count) -> {
            var line = start();
            line.put("client", client);
            write(line.put("omitted", count).toString());
        });
    }

    private void write(String line) {
        try {
            file.write(line);
            broken = false;
        } catch (IOException e) {
            dropped.increment();
            if (!broken) {
                broken = true;
                LOG.atError().addKeyValue("error", e).log("failed to write the audit log");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        writer.close();
        room.release(WAITING_MAX);
        summarize();
        try {
            file.close();
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e).log("failed to close the audit log");
        }
    }
}
