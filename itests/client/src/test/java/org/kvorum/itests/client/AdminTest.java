// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Put;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.AuthAdmin;
import org.kvorum.client.ClusterAdmin;
import org.kvorum.client.KvorumClient;
import org.kvorum.client.MaintenanceAdmin;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** The typed calls for members, maintenance and users, against Kvorum and etcd. */
@Tag("full")
final class AdminTest {
    @Test
    void administersKvorum(@TempDir Path directory) throws Exception {
        administer(false, directory);
    }

    @Test
    @Needs(Program.ETCD)
    void administersEtcd(@TempDir Path directory) throws Exception {
        administer(true, directory);
    }

    private static void administer(boolean etcd, Path directory) throws Exception {
        try (var server = new Server(
                        etcd,
                        directory,
                        "http://127.0.0.1:PORT",
                        "quota-backend-bytes",
                        2_000_000,
                        "strict-reconfig-check",
                        false);
                var client = KvorumClient.builder()
                        .endpoints(server.url())
                        .timeout(Duration.ZERO)
                        .connect()) {
            members(client.cluster(), server.url());
            maintenance(client, server.url());
            users(client.auth(), server.url());
        }
    }

    private static void members(ClusterAdmin cluster, String url) {
        var own = cluster.members().join().get(0);
        assertThat(own.name()).isEqualTo("m");
        assertThat(own.clientUrls()).containsExactly(url);

        var learner = cluster.addLearner(List.of("http://127.0.0.1:1")).join();
        cluster.update(learner.id(), List.of("http://127.0.0.1:2")).join();
        assertThat(cluster.members().join())
                .containsExactlyInAnyOrder(
                        own, new ClusterAdmin.Member(learner.id(), "", List.of("http://127.0.0.1:2"), List.of(), true));
        assertThat(ClientContract.failure(cluster.promote(own.id())).code()).isEqualTo(ErrorCode.MEMBER_NOT_LEARNER);
        assertThat(ClientContract.failure(cluster.addMember(own.peerUrls())).code())
                .isEqualTo(ErrorCode.PEER_URL_EXISTS);
        cluster.remove(learner.id()).join();
        assertThat(cluster.members().join()).containsExactly(own);
    }

    private static void maintenance(KvorumClient client, String url) throws Exception {
        var maintenance = client.maintenance();
        long revision = client.sync()
                .put(Put.of(Bytes.utf8("k"), Bytes.wrap(new byte[1_300_000])))
                .revision();
        var status = maintenance.status(url).join();
        assertThat(status.leaderId()).isEqualTo(status.memberId()).isNotZero();
        assertThat(status.revision()).isEqualTo(revision);
        assertThat(status.version()).startsWith("3.7");
        assertThat(status.raftIndex()).isGreaterThan(status.raftTerm());
        assertThat(maintenance.hashKv(url, revision).join().revision()).isEqualTo(revision);
        maintenance.moveLeader(url, status.memberId()).join();
        maintenance.defragment(url).join();

        var snapshot = new ByteArrayOutputStream();
        maintenance.snapshot(url, snapshot).join();
        var database = Arrays.copyOf(snapshot.toByteArray(), snapshot.size() - 32);
        assertThat(database.length).isGreaterThan(1_300_000);
        assertThat(snapshot.toByteArray())
                .endsWith(MessageDigest.getInstance("SHA-256").digest(database));

        var tooMuch = client.keyValue().put(Bytes.utf8("k"), Bytes.wrap(new byte[1_300_000]));
        assertThat(ClientContract.failure(tooMuch).code()).isEqualTo(ErrorCode.NO_SPACE);
        ClientContract.await(() -> !maintenance.alarms().join().isEmpty());
        var alarm = new MaintenanceAdmin.Alarm(status.memberId(), MaintenanceAdmin.Alarm.Kind.NOSPACE);
        assertThat(maintenance.alarms().join()).containsExactly(alarm);
        maintenance.disarm(alarm).join();
        assertThat(maintenance.alarms().join()).isEmpty();

        assertThat(ClientContract.failure(maintenance.defragment("127.0.0.1:1")).code())
                .isEqualTo(ErrorCode.UNREACHABLE);
    }

    private static void users(AuthAdmin auth, String url) {
        var permission = AuthAdmin.Permission.prefix(AuthAdmin.Access.READ_WRITE, "app/");
        auth.addUser("root", "old").join();
        auth.changePassword("root", "new").join();
        auth.addRole("root").join();
        auth.grantRole("root", "root").join();
        auth.addUser("app").join();
        auth.addRole("writer").join();
        auth.grantPermission("writer", permission).join();
        auth.grantRole("app", "writer").join();
        auth.enable().join();

        try (var root = KvorumClient.builder()
                .endpoints(url)
                .user("root", "new")
                .timeout(Duration.ZERO)
                .connect()) {
            var admin = root.auth();
            assertThat(admin.isEnabled().join()).isTrue();
            assertThat(admin.users().join()).containsExactly("app", "root");
            assertThat(admin.rolesOf("app").join()).containsExactly("writer");
            assertThat(admin.permissionsOf("writer").join()).containsExactly(permission);
            assertThat(root.maintenance().hashKv(url, 0).join().hash()).isNotZero();
            admin.revokePermission("writer", permission.keys()).join();
            assertThat(admin.permissionsOf("writer").join()).isEmpty();
            admin.revokeRole("app", "writer").join();
            admin.deleteRole("writer").join();
            admin.deleteUser("app").join();
            assertThat(admin.roles().join()).containsExactly("root");
            admin.disable().join();
        }
        assertThat(auth.isEnabled().join()).isFalse();
    }
}
