// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.scenario;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.raft.Majority;
import org.kvorum.raft.Raft;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftLog;

/** Tests quorums and membership changes without running members. */
class MathematicsTest {
    static List<Path> quorums() {
        return Notebook.in("quorum");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("quorums")
    void quorumsDecideAsWrittenDown(Path notebook) {
        Notebook.check(notebook, MathematicsTest::quorum);
    }

    private static String quorum(Notebook.Command command) {
        var quorum = new Majority(command.ids("in"));
        var said = byMember(command);
        return switch (command.name()) {
            case "committed" -> committed(quorum, command.ids("in"), said);
            case "vote" ->
                quorum.result(said.keySet().stream()
                                .collect(Collectors.toMap(id -> id, id -> "y".equals(said.get(id)))))
                        .toString();
            default -> throw new IllegalArgumentException("committed or vote");
        };
    }

    /** Shows how far each member got, and the resulting commit index. */
    private static String committed(Majority quorum, List<Long> voters, Map<Long, String> reached) {
        var out = new StringBuilder();
        reached.forEach((id, index) -> {
            int length = Integer.parseInt(index);
            out.append("x".repeat(length)).append(">".repeat(1)).append(" ".repeat(Math.max(1, 12 - length)));
            out.append(index).append(" (member ").append(id).append(voters.contains(id) ? ")\n" : ", no voter)\n");
        });
        long committed = quorum.committed(id -> Long.parseLong(reached.getOrDefault(id, "0")));
        return out.append(committed == Majority.UNLIMITED ? "unlimited" : Long.toString(committed))
                .toString();
    }

    private static Map<Long, String> byMember(Notebook.Command command) {
        Map<Long, String> said = new TreeMap<>();
        for (var word : command.arguments()) {
            var parts = word.split(":", -1);
            said.put(Long.valueOf(parts[0]), parts[1]);
        }
        return said;
    }

    static List<Path> memberships() {
        return Notebook.in("confchange");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("memberships")
    void membershipsFollowFromEachOtherAsWrittenDown(Path notebook) {
        var raft = new Raft(RaftConfig.of(1, new SplittableRandom(1)), new RaftLog());
        Notebook.check(
                notebook,
                command -> Trace.of(raft.applyConfChange(
                        Laboratory.confChange(command.arguments().get(0)))));
    }
}
