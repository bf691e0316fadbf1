// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Envelope;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftLog;
import org.kvorum.server.request.DiagnosticRequests;
import org.kvorum.spi.storage.StorageException;

/** The conditions that must hold between the members at any time. */
final class Invariants {
    private final Trace trace;
    private final Consumer<String> violated;
    private final Map<Long, Long> leaders = new HashMap<>();
    /** The revision at each applied index, from the first member that reached it. */
    private final Map<Long, Long> revisions = new HashMap<>();

    /** The term at some of those indexes. */
    private final Map<Long, Long> terms = new HashMap<>();

    private final Map<String, Progress> progress = new HashMap<>();
    private final Map<String, Long> checkedIndexes = new HashMap<>();
    private final Map<Hashed, Integer> hashes = new HashMap<>();

    /** The index of each committed request. */
    private final Map<Request, Long> requests = new HashMap<>();

    private long requestsCheckedTo;

    private record Request(long id, int dataHash) {}

    private record Progress(int incarnation, long applied, long committed, long revision, long term) {}

    /**
     * The parameters of a hash.
     *
     * @param compaction whether a compaction computed the hash. If a compaction keeps only deletions, etcd's two kinds
     *     of hashes differ, and so do ours
     */
    private record Hashed(long revision, long compactRevision, boolean compaction) {}

    Invariants(Trace trace, Consumer<String> violated) {
        this.trace = trace;
        this.violated = violated;
    }

    void check(Machine machine) {
        var member = machine.process();
        if (member.isEmpty() || machine.environment().disk().isHalted()) {
            return;
        }
        if (machine.knowsCorruption() && !machine.mayFail()) {
            violated.accept(machine.name() + " has corrupt its own data: "
                    + member.get().fault());
        }
        checkLogMemory(machine, member.get());
        var status = member.get().status();
        checkRequests(logOf(member.get()), status.appliedIndex());
        if (status.leader() == status.memberId()) {
            var other = leaders.putIfAbsent(status.term(), status.memberId());
            if (other != null && other != status.memberId()) {
                violated.accept("term " + status.term() + " has two leaders: " + Long.toHexString(other) + " and "
                        + machine.name());
            }
        }
        if (status.committedIndex() < status.appliedIndex() && status.committedIndex() != 0) {
            violated.accept(machine.name() + " has applied " + status.appliedIndex() + ", but committed only "
                    + status.committedIndex());
        }
        var revision = revisions.putIfAbsent(status.appliedIndex(), status.revision());
        if (revision != null && revision != status.revision()) {
            violated.accept(machine.name() + " is at revision " + status.revision() + " after index "
                    + status.appliedIndex() + ", another member was at " + revision);
        }
        long term = logOf(member.get()).term(status.appliedIndex());
        if (term != 0) {
            terms.put(status.appliedIndex(), term);
        }
        checkProgress(
                machine,
                new Progress(
                        machine.incarnation(),
                        status.appliedIndex(),
                        status.committedIndex(),
                        status.revision(),
                        status.term()));
    }

    /** Returns the highest revision that a member has had. */
    long highestRevision() {
        return revisions.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /** Returns the revision after the entry, if a member was seen just after it had applied that. */
    OptionalLong revisionAfter(Entry entry) {
        return terms.getOrDefault(entry.index(), 0L) == entry.term()
                ? OptionalLong.of(revisions.getOrDefault(entry.index(), 0L))
                : OptionalLong.empty();
    }

    static RaftLog logOf(KvorumMember member) {
        return ((DiagnosticRequests) Interception.unwrap(member.diagnostics()))
                .consensus()
                .log();
    }

    /** No request is applied twice. Entries that have left the memory before this check are not seen. */
    private void checkRequests(RaftLog log, long applied) {
        long from = Math.max(requestsCheckedTo + 1, log.firstInMemory());
        long to = Math.min(Math.min(applied, log.savedHardState().commit()), log.durableIndex());
        if (to < from) {
            return;
        }
        requestsCheckedTo = to;
        for (var entry : log.entries(from, to + 1, Long.MAX_VALUE)) {
            if (entry.type() == EntryType.NORMAL && !entry.data().isEmpty()) {
                var request = new Request(
                        Envelope.decode(entry.data()).requestId(), entry.data().hashCode());
                var first = requests.put(request, entry.index());
                if (first != null) {
                    violated.accept(request + " is applied twice: at index " + first + " and " + entry.index());
                }
            }
        }
    }

    /** All entries in memory except the oldest one fit in the budget. */
    private void checkLogMemory(Machine machine, KvorumMember member) {
        var log = logOf(member);
        var checked = checkedIndexes.put(machine.name(), log.durableIndex());
        if (log.firstInMemory() < log.durableIndex() && (checked == null || checked != log.durableIndex())) {
            long bytes = Entry.heapBytes(log.entries(log.firstInMemory() + 1, log.durableIndex() + 1, Long.MAX_VALUE));
            if (machine.environment().memory().bytes(Share.LOG) < bytes) {
                violated.accept(machine.name() + " holds " + bytes + " bytes of its log in memory");
            }
        }
    }

    private void checkProgress(Machine machine, Progress now) {
        var before = progress.put(machine.name(), now);
        if (!now.equals(before)) {
            trace.add(() -> machine.name() + " is at index " + now.applied + " of " + now.committed + ", revision "
                    + now.revision + ", term " + now.term);
        }
        if (before == null) {
            return;
        }
        if (now.term < before.term && before.incarnation == now.incarnation) {
            violated.accept(machine.name() + " went back from term " + before.term + " to " + now.term);
        }
        if (before.incarnation == now.incarnation
                && (now.applied < before.applied
                        || now.committed < before.committed
                        || now.revision < before.revision)) {
            violated.accept(machine.name() + " went back from " + before + " to " + now);
        }
    }

    /** Hashes a member at a revision; the same history must give the same hash on all members. */
    void hash(Machine machine, long revision) {
        var member = machine.process();
        if (member.isEmpty()) {
            return;
        }
        try {
            hash(machine, member.get(), revision);
        } catch (StorageException | PowerFailure e) {
            if (!machine.mayFail()) {
                violated.accept(machine.name() + " cannot read its data: " + World.stack(e));
            }
        }
    }

    private void hash(Machine machine, KvorumMember member, long revision) {
        if (isEmpty(member, revision)) {
            // If no key exists, etcd's hash, and so ours, includes records that a compaction has not deleted yet.
            return;
        }
        if (member.keys().hashKv(revision) instanceof KvHash.Value value) {
            var key = new Hashed(
                    value.hashRevision(),
                    value.compactRevision(),
                    value.compactRevision() < member.keys().compactRevision());
            var other = hashes.putIfAbsent(key, value.hash());
            if (other != null && other != value.hash()) {
                violated.accept(machine.name() + " has another hash at revision " + value.hashRevision()
                        + " than was seen before: " + value.hash() + " instead of " + other + "; " + value);
            }
        }
    }

    private static boolean isEmpty(KvorumMember member, long revision) {
        var all = KeyRange.prefix(Bytes.EMPTY);
        var request = new RangeRequest(all.key(), all.rangeEnd(), 0, revision, 0, 0, true, false, true, 0, 0, 0, 0);
        return Machine.storeOf(member).range(request) instanceof RangeResult.Rows rows && rows.count() == 0;
    }
}
