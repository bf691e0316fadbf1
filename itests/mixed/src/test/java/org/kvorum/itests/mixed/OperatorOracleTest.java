// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.simulator.OperatorSearch;

/**
 * Runs sequences of the operator search on etcd and on Kvorum. Kvorum must serve where etcd serves, and lose no write
 * that etcd keeps. After the colon, a case names the members of etcd that serve at the end, so that the verdict does
 * not depend on timing. Without a colon, they are observed.
 */
@Needs(Program.ETCD)
@Tag("gate")
class OperatorOracleTest {
    private static final List<String> SAMPLE = List.of(
            "bootstrap grown,lead m2,late m1,empty m1,wait 8: m2 m3",
            "bootstrap kvorum relayed manual,force m1,write few: m1",
            "bootstrap pair,add m3 new-token,stop m2,start m3: m1 m3");

    private static final List<String> MORE = List.of(
            "bootstrap grown,lead m2,empty m1,wait 70: m2 m3",
            "bootstrap grown,auto-repair all,lead m2,empty m1,wait 8: m2 m3",
            "bootstrap grown,empty m1 reboot m2/0.3/m1/3/m3: m2 m3",
            "bootstrap grown,restored m1 reboot m1/3/m3/3/m2: m2 m3",
            "bootstrap kvorum,earlier m2 reboot m2/0/m3/10/m1: m1 m3",
            "bootstrap kvorum,empty all,lead m3,original m1,original m2,original m3: m1 m2",
            "bootstrap grown,rebuild m1 new-token,write few: m1",
            "bootstrap pair,add m3,stop m2,start m3: m1 m3",
            "bootstrap grown,rebuild m1,wait 5: m1",
            "bootstrap grown,restore m1,write few: m1",
            "bootstrap grown,stop m3,restore m1,write few,start m3,wait 5: m1",
            "bootstrap grown,stop m3,rebuild m1,write few,start m3,wait 5: m1",
            "bootstrap grown,lead m2,rebuild m1 beside-quorum,wait 5: m2 m3",
            "bootstrap grown,lead m2,rebuild m1 beside-quorum new-token,wait 5: m1 m2 m3",
            "bootstrap etcd,restore m1+m2 all-listed new-token,write few: m1 m2",
            "bootstrap kvorum,rebuild m1+m2 all-listed new-token: m1 m2",
            "bootstrap restored,rebuild m2+m3,write few: m2 m3",
            "bootstrap migrated,write compacted,replace m3,earlier m3,write few: m1 m2");

    /** The waits of compatibility.md: after these sequences, m1 need not serve. */
    private static final List<String> WAITS = List.of(
            // With --auto-repair: at a bootstrap, an old cluster connects that has a quorum,
            "bootstrap \\w+,.*rebuild m1 beside-quorum.*",
            // or was bootstrapped with the same flags.
            "bootstrap grown,((?!stop m3).)*rebuild m1([,:].*)?");

    /**
     * With one wrong disk, the clusters are compared while it is attached. With these, the operator undoes it first.
     */
    private static final String NO_INTACT_QUORUM =
            ".*,(other .*|(earlier|empty|restored) (all.*|.*,(earlier|empty|restored) .*))";

    static Stream<String> cases() {
        var actions = System.getProperty("kvorum.actions");
        var selected = System.getProperty("kvorum.cases");
        var count = Integer.getInteger("kvorum.seeds");
        if (actions != null) {
            return Stream.of(actions.split(";", -1));
        } else if (count != null) {
            return OperatorSearch.sequences(Long.getLong("kvorum.seed", 1), 4)
                    .map(sequence -> String.join(",", sequence))
                    .filter(text -> !text.contains("deny"))
                    .map(text -> text.matches(NO_INTACT_QUORUM) ? text + ",original all,restart all" : text)
                    .limit(count);
        } else if (selected != null) {
            return Stream.concat(SAMPLE.stream(), MORE.stream())
                    .map(text -> text.replace(" manual", ""))
                    .flatMap(text -> Stream.of(text, text.replaceFirst(",", " manual,")))
                    .filter(text -> text.matches(selected));
        }
        return SAMPLE.stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void servesAndKeepsWhatEtcdDoes(String text, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        var parts = text.split(": ", -1);
        var sequence = List.of(parts[0].split(",", -1));
        try (var etcd = new OperatedProcesses(Kind.ETCD, directory, sequence);
                var kvorum = new OperatedProcesses(Kind.KVORUM, directory, sequence)) {
            Map<String, Set<String>> kept = new TreeMap<>();
            var oracle = CompletableFuture.runAsync(
                    () -> {
                        etcd.run();
                        for (var name : parts.length == 1 ? etcd.serving() : List.of(parts[1].split(" ", -1))) {
                            kept.put(name, etcd.keysAt(name));
                        }
                    },
                    task -> new Thread(task, "oracle").start());
            try {
                kvorum.run();
            } finally {
                oracle.join();
            }

            // etcd has none either, unless its emptied member wins a race with the first heartbeat.
            assertThat(kvorum.strayWrites())
                    .as("writes of a second cluster (%s)", etcd)
                    .isZero();
            if (WAITS.stream().anyMatch(text::matches)) {
                kept.remove("m1");
            }
            kept.forEach((name, keys) -> {
                keys.retainAll(kvorum.acknowledged());
                keys.removeAll(kvorum.keysAt(name));
                assertThat(keys).as("writes that only etcd keeps at %s", name).isEmpty();
            });
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("'-Dkvorum.actions=" + text + "' in " + directory + ": " + e.getMessage(), e);
        }
    }
}
