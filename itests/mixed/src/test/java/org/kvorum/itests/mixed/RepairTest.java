// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** A member with {@code --auto-repair} needs only what etcd understands. */
@Needs(Program.ETCD)
class RepairTest {
    @TempDir
    Path directory;

    @Test
    void emptiedMemberBetweenTwoOfEtcdComesBackAsAVoter() throws Exception {
        var kinds = List.of(Kind.ETCD, Kind.KVORUM, Kind.ETCD);
        try (var cluster = MixedCluster.found(
                directory,
                kinds,
                kind -> kind == Kind.KVORUM ? List.of("--auto-repair", "--replace-if-empty") : List.of())) {
            var etcd = cluster.first(Kind.ETCD);
            var member = cluster.first(Kind.KVORUM);
            cluster.lead(etcd);
            var key = ByteSequence.from("key", StandardCharsets.UTF_8);
            var keys = etcd.client().getKVClient();
            // On a busy machine, an election can fail a write.
            Waiting.until("a write", () -> Waiting.get(keys.put(key, key)), written -> true);
            long oldId = member.id();
            member.kill();
            member.loseData();

            member.restart();

            var members = Waiting.until(
                    "three voters, one of them new",
                    etcd.admin()::members,
                    all -> all.size() == 3 && all.stream().noneMatch(each -> each.learner() || each.id() == oldId));
            assertThat(members).extracting(Admin.Listed::id).contains(member.id());
            cluster.lead(member);
            assertThat(Waiting.get(member.client().getKVClient().get(key)).getCount())
                    .isOne();
            cluster.checkEqual();
        }
    }
}
