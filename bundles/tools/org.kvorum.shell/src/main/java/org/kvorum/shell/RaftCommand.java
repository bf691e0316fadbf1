// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/** {@code raft}: shows the Raft state of a member, the progress of its peers, and its log. */
final class RaftCommand {
    static final String USAGE = "raft state | progress | log [--from INDEX] [--count N]";

    private static final int COUNT = 20;

    private RaftCommand() {}

    static Rows run(KvorumMember member, Arguments words) {
        return switch (words.next("state")) {
            case "state" -> state(member);
            case "progress" -> progress(member);
            case "log" -> log(member, words);
            default -> throw new ShellException(ShellHelp.misused("raft"));
        };
    }

    private static Rows state(KvorumMember member) {
        var status = BlockingCalls.of(member.diagnostics().raft());
        return new Rows("raft", "value")
                .add("id", Long.toHexString(status.id()))
                .add("role", status.softState().role().name().toLowerCase(Locale.ROOT))
                .add("leader", Long.toHexString(status.softState().leader()))
                .add("term", status.hardState().term())
                .add("vote", Long.toHexString(status.hardState().vote()))
                .add("commit", status.hardState().commit())
                .add("applied", status.applied())
                .add("first index in memory", status.firstIndex())
                .add("last index", status.lastIndex())
                .add("voters", ids(status.confState().voters()))
                .add("learners", ids(status.confState().learners()))
                .add("leader transferee", status.transferee() == 0 ? "-" : Long.toHexString(status.transferee()));
    }

    private static Rows progress(KvorumMember member) {
        var status = BlockingCalls.of(member.diagnostics().raft());
        if (status.peers().isEmpty()) {
            throw new ShellException("only the leader knows the progress of its peers; the leader is "
                    + (status.softState().leader() == 0
                            ? "unknown"
                            : Long.toHexString(status.softState().leader())));
        }
        Map<Long, String> names =
                member.cluster().members().stream().collect(Collectors.toMap(MemberInfo::id, MemberInfo::name));
        var rows = new Rows("member", "name", "match", "next", "behind", "mode", "active", "learner", "inflight");
        status.peers()
                .forEach((id, peer) -> rows.add(
                        Long.toHexString(id),
                        names.getOrDefault(id, ""),
                        peer.match(),
                        peer.next(),
                        Math.max(0, status.lastIndex() - peer.match()),
                        peer.mode().name().toLowerCase(Locale.ROOT),
                        peer.recentlyActive(),
                        peer.learner(),
                        peer.inflightMessages()));
        return rows;
    }

    private static Rows log(KvorumMember member, Arguments words) {
        int count = (int) Math.max(1, Math.min(words.number("--count", COUNT), 10_000));
        long last = BlockingCalls.of(member.diagnostics().raft()).lastIndex();
        long from = words.number("--from", Math.max(1, last - count + 1));
        var rows = new Rows("index", "term", "type", "bytes", "request");
        BlockingCalls.of(member.diagnostics().raftLog(from, count, Caller.process()))
                .forEach(entry -> rows.add(
                        entry.index(),
                        entry.term(),
                        entry.type().name().toLowerCase(Locale.ROOT),
                        entry.data().length(),
                        request(entry)));
        return rows;
    }

    /** Returns the type of the request. Keys and values are confidential and not shown. */
    private static String request(Entry entry) {
        if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
            return "";
        }
        return Envelope.decode(entry.data()).command().getClass().getSimpleName();
    }

    private static String ids(Collection<Long> ids) {
        return ids.stream().map(Long::toHexString).collect(Collectors.joining(","));
    }
}
