// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;

/** All combinations of short logs, of which any are blocked after a rollback. */
@Tag("full")
final class HistoryPolicyTest {
    /** Each letter is an entry. All have the same term. */
    private static final List<String> LOGS = List.of("a", "ab", "abc", "ax");

    /** With fewer voters than members, the blocked ones have the member list from before the cluster has grown. */
    @ParameterizedTest
    @CsvSource({"3, 3", "5, 5", "4, 3"})
    void resumedMembersCannotElectALeaderThatLacksAnEntry(int size, int storedVoters) {
        int resumed = 0;
        for (int choice = 0; choice < 1 << (3 * size); choice++) {
            int bits = choice;
            var logs = IntStream.range(0, size)
                    .mapToObj(i -> LOGS.get((bits >> (3 * i)) & 3))
                    .toList();
            IntPredicate blocked = i -> ((bits >> (3 * i)) & 4) != 0;
            IntPredicate lacks = i -> !logs.stream().allMatch(logs.get(i)::startsWith);
            var resuming = IntStream.range(0, storedVoters)
                    .filter(blocked)
                    .filter(i -> resumes(i, logs, blocked, storedVoters))
                    .boxed()
                    .toList();
            resumed += resuming.size();
            if (resuming.stream().anyMatch(lacks::test)) {
                assertThat(IntStream.range(0, storedVoters)
                                .filter(i -> !blocked.test(i) || resuming.contains(i))
                                .filter(lacks)
                                .count())
                        .as("%s, %s", logs, resuming)
                        .isLessThanOrEqualTo(storedVoters / 2);
            }
        }
        assertThat(resumed).isPositive();
    }

    private static boolean resumes(int own, List<String> logs, IntPredicate blocked, int storedVoters) {
        var members = IntStream.range(0, logs.size())
                .mapToObj(i -> new MemberInfo(i + 1, "", List.of("m" + i), List.of(), false))
                .toList();
        var digests = new HashMap<List<String>, LogDigest>();
        var peers = new ArrayList<PeerObservation>();
        for (int i = 0; i < logs.size(); i++) {
            var log = logs.get(i);
            var urls = members.get(i).peerUrls();
            digests.put(
                    urls,
                    LogDigest.of(
                            1,
                            i + 1L,
                            log.length(),
                            IntStream.range(0, log.length())
                                    .mapToObj(at -> Entry.normal(2, at + 1L, Bytes.utf8(log.substring(at, at + 1))))
                                    .toList()));
            peers.add(
                    blocked.test(i)
                            ? new PeerObservation(
                                    urls,
                                    RepairReport.withoutData(RepairReport.State.BLOCKED, "", false, 0),
                                    null,
                                    false)
                            : new PeerObservation(urls, null, new PeerClient.MemberList(1, members), false));
        }
        var urls = peers.remove(own).urls();
        var data = new RecoveryInput.Data(
                1,
                own + 1L,
                false,
                0,
                RepairState.NONE,
                RecoveryInput.Files.WITH_WAL,
                Objects.requireNonNull(digests.remove(urls)),
                members.subList(0, storedVoters));
        var self = new RecoveryInput.Self(
                "",
                urls,
                new Flags(null, 1, false, false, false, false),
                false,
                List.of(),
                1,
                new Corruption(Corruption.Part.HISTORY, ""),
                data);
        var progress = new RecoveryInput.Progress(new Phase.Waiting(), 0, 1, 1, null, RecoveryInput.Backup.NONE);
        return HistoryPolicy.decide(new RecoveryInput(
                        self, progress, null, List.of(), peers, digests, Instant.EPOCH, Duration.ofMinutes(1)))
                .isPresent();
    }
}
