// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.bytes;
import static org.kvorum.itests.mixed.Waiting.get;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/**
 * Transactions with a range whose end is below its key. Whether etcd permits one depends on the order and the number of
 * the user's permissions. All members must apply the same ones, whichever member has proposed them.
 */
@Needs(Program.ETCD)
class InvertedRangeTest {
    private static final long SEED = Long.getLong("kvorum.seed", 1);
    private static final int USERS = 6;
    private static final int TRANSACTIONS = 30;
    private static final int LETTERS = 24;

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);

    @Test
    void allMembersApplyTheSameTransactions() throws Exception {
        var flags = new ArrayList<>(MixedCluster.stableLeader());
        flags.add("--bcrypt-cost=4");
        try (var cluster = MixedCluster.found(directory, List.of(Kind.ETCD, Kind.KVORUM), kind -> flags)) {
            addUsers(cluster.first(Kind.KVORUM));
            int applied = 0;
            for (int user = 0; user < USERS; user++) {
                for (var member : cluster.members()) {
                    applied += write(member, "user" + user);
                }
            }

            assertThat(applied).isBetween(USERS, 2 * USERS * TRANSACTIONS - USERS);
            for (var member : cluster.members()) {
                try (var root = logIn(member, "root")) {
                    var written = GetOption.builder().isPrefix(true).build();
                    assertThat(get(root.getKVClient().get(bytes("z"), written)).getCount())
                            .as("the keys of %s, with seed %d", member, SEED)
                            .isEqualTo(applied);
                }
            }
        }
    }

    private void addUsers(MixedMember member) throws Exception {
        var auth = member.client().getAuthClient();
        for (int user = 0; user < USERS; user++) {
            var name = "user" + user;
            get(auth.userAdd(bytes(name), bytes("secret")));
            for (int i = 0; i < 2; i++) {
                var role = bytes(name + "-" + i);
                get(auth.roleAdd(role));
                get(auth.userGrantRole(bytes(name), role));
                get(auth.roleGrantPermission(role, bytes("z"), bytes("zz"), Permission.Type.WRITE));
                for (int j = 0; j <= user; j++) {
                    int first = random.nextInt(LETTERS - 4);
                    var end = letter(first + 1 + random.nextInt(4));
                    get(auth.roleGrantPermission(role, letter(first), end, Permission.Type.WRITE));
                }
            }
        }
        get(auth.userAdd(bytes("root"), bytes("secret")));
        get(auth.userGrantRole(bytes("root"), bytes("root")));
        get(auth.authEnable());
    }

    /** Returns how many transactions the member has acknowledged. */
    private int write(MixedMember member, String user) throws Exception {
        int applied = 0;
        try (var client = logIn(member, user)) {
            for (int i = 0; i < TRANSACTIONS; i++) {
                int key = 1 + random.nextInt(LETTERS - 1);
                var inverted = DeleteOption.builder()
                        .withRange(letter(random.nextInt(key + 1)))
                        .build();
                var put = Op.put(bytes("z/" + member.name() + user + "/" + i), bytes("v"), PutOption.DEFAULT);
                try {
                    get(client.getKVClient()
                            .txn()
                            .Then(put, Op.delete(letter(key), inverted))
                            .commit());
                    applied++;
                } catch (ExecutionException e) {
                    assertThat(e).hasMessageContaining("permission denied");
                }
            }
        }
        return applied;
    }

    private static Client logIn(MixedMember member, String user) {
        return Client.builder()
                .endpoints(member.clientUrl())
                .user(bytes(user))
                .password(bytes("secret"))
                .build();
    }

    private static ByteSequence letter(int number) {
        return bytes(Character.toString('a' + number));
    }
}
