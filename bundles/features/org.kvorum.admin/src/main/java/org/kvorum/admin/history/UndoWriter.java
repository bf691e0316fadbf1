// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.history.UndoStep.Action;
import org.kvorum.admin.history.UndoStep.Outcome;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.etcdserverpb.TxnResponse;

/**
 * Writes the steps of an undo in transactions. Each key is compared with the revision at which it was shown. A server
 * does not report its limits for a transaction, so this begins with etcd's defaults and halves what is rejected. Not
 * thread-safe; methods throw a {@link KvorumException} for other errors.
 */
public final class UndoWriter {
    private static final int OPS_MAX = 128;
    private static final int BYTES_MAX = 1 << 20;

    /** The bytes of a step in a transaction besides keys and value, at most. */
    private static final int STEP_OVERHEAD_BYTES = 64;

    /** A key is in the compare, in the write, and in the read of the other branch. */
    private static final int KEY_COPIES = 3;

    private final BlockingRpc client;
    private final UndoPolicy policy;
    private final LeaseLookup leases;
    private final BiConsumer<UndoStep, Outcome> outcomes;
    private final List<UndoStep> waiting = new ArrayList<>();
    private long waitingBytes;
    private int opsMax = OPS_MAX;
    private long bytesMax;
    private OptionalLong revisionBefore = OptionalLong.empty();

    /**
     * Creates a writer.
     *
     * @param leases those that the policy uses
     * @param outcomes is notified of each step once
     */
    UndoWriter(
            BlockingRpc client,
            UndoPolicy policy,
            LeaseLookup leases,
            int requestBytesMax,
            BiConsumer<UndoStep, Outcome> outcomes) {
        this.client = client;
        this.policy = policy;
        this.leases = leases;
        this.outcomes = outcomes;
        this.bytesMax = Math.min(BYTES_MAX, requestBytesMax);
    }

    /** Returns the revision just before the first write; empty if nothing was written. */
    public OptionalLong revisionBefore() {
        return revisionBefore;
    }

    /** Adds a difference that was planned as a write. Sends the earlier ones if their transaction is full. */
    public void add(Difference difference) {
        decide(difference, this::enqueue);
    }

    /** Passes the step on, unless its lease is known to have ended since it was planned. */
    private void decide(Difference difference, Consumer<UndoStep> next) {
        policy.stepFor(difference)
                .filter(UndoStep::writes)
                .ifPresentOrElse(
                        next, () -> outcomes.accept(new UndoStep(Action.SKIP, difference, 0), Outcome.LEASE_ENDED));
    }

    private void enqueue(UndoStep step) {
        if (opsMax <= waiting.size() || bytesMax < waitingBytes + bytesOf(step)) {
            flush();
        }
        waiting.add(step);
        waitingBytes += bytesOf(step);
    }

    /** Sends the steps that wait. */
    public void flush() {
        var steps = List.copyOf(waiting);
        waiting.clear();
        waitingBytes = 0;
        write(steps);
    }

    private static long bytesOf(UndoStep step) {
        var old = step.difference().first();
        return (long) KEY_COPIES * step.key().size()
                + (old == null ? 0 : old.getValue().size())
                + STEP_OVERHEAD_BYTES;
    }

    private void write(List<UndoStep> steps) {
        if (steps.isEmpty()) {
            return;
        }
        TxnResponse response;
        try {
            response = client.call(ApiMethod.TXN, TxnResponse.parser(), transaction(steps));
        } catch (KvorumException refusal) {
            refused(steps, refusal);
            return;
        }
        if (response.getSucceeded()) {
            if (revisionBefore.isEmpty()) {
                revisionBefore = OptionalLong.of(response.getHeader().getRevision() - 1);
            }
            steps.forEach(step -> outcomes.accept(step, Outcome.DONE));
        } else {
            write(withoutConflicts(steps, response));
        }
    }

    /** If a compare fails, the other branch shows which ones. */
    private static TxnRequest transaction(List<UndoStep> steps) {
        var txn = TxnRequest.newBuilder();
        for (var step : steps) {
            var read = RangeRequest.newBuilder().setKey(step.key()).setKeysOnly(true);
            txn.addCompare(step.guard())
                    .addSuccess(step.write())
                    .addFailure(RequestOp.newBuilder().setRequestRange(read));
        }
        return txn.build();
    }

    private List<UndoStep> withoutConflicts(List<UndoStep> steps, TxnResponse response) {
        var unchanged = new ArrayList<UndoStep>();
        for (int i = 0; i < steps.size(); i++) {
            var step = steps.get(i);
            var found = response.getResponses(i).getResponseRange();
            long revision = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
            if (revision == step.shownRevision()) {
                unchanged.add(step);
            } else {
                outcomes.accept(
                        step, revision == 0 && step.action() == Action.DELETE ? Outcome.DONE : Outcome.CONFLICT);
            }
        }
        return unchanged;
    }

    private void refused(List<UndoStep> steps, KvorumException refusal) {
        boolean tooLarge = HistoryReader.isTooLarge(refusal);
        // Without a lease, the reason is the prefix, and the other keys would fail too.
        boolean leaseDenied =
                refusal.code() == ErrorCode.PERMISSION_DENIED && steps.stream().anyMatch(step -> step.lease() != 0);
        if (refusal.code() == ErrorCode.LEASE_NOT_FOUND) {
            var again = withLivingLeases(steps);
            if (again.equals(steps)) {
                throw refusal;
            }
            write(again);
        } else if (leaseDenied && steps.size() == 1) {
            outcomes.accept(steps.get(0), Outcome.DENIED);
        } else if (leaseDenied) {
            writeHalves(steps);
        } else if (tooLarge && steps.size() == 1) {
            outcomes.accept(steps.get(0), Outcome.TOO_LARGE);
        } else if (tooLarge) {
            bytesMax = Math.min(
                    bytesMax, steps.stream().mapToLong(UndoWriter::bytesOf).sum() / 2);
            writeHalves(steps);
        } else if (refusal.code() == ErrorCode.TOO_MANY_OPS && 1 < steps.size()) {
            opsMax = Math.min(opsMax, steps.size() / 2);
            writeHalves(steps);
        } else {
            throw refusal;
        }
    }

    private void writeHalves(List<UndoStep> steps) {
        write(steps.subList(0, steps.size() / 2));
        write(steps.subList(steps.size() / 2, steps.size()));
    }

    /** Decides again, after a lease has ended. */
    private List<UndoStep> withLivingLeases(List<UndoStep> steps) {
        steps.forEach(step -> leases.doubt(step.lease()));
        var again = new ArrayList<UndoStep>();
        steps.forEach(step -> decide(step.difference(), again::add));
        return again;
    }
}
