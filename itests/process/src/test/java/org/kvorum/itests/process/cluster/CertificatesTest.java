// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.tls.TestCertificates;
import org.kvorum.tls.TestCertificates.Issued;

/** Members with their own certificates, which change while clients connect. */
@EnabledIfSystemProperty(
        named = "kvorum.secure",
        matches = "true",
        disabledReason = "needs URLs with https; the build runs it in that form, too")
@Tag("full")
final class CertificatesTest {
    private static final Duration STEP = Duration.ofSeconds(3);

    @TempDir
    private Path directory;

    private record Login(SslContext tls) {
        static Login of(Path authorities, Issued own) throws IOException {
            return new Login(GrpcSslContexts.forClient()
                    .trustManager(authorities.toFile())
                    .keyManager(own.certificateFile().toFile(), own.keyFile().toFile())
                    .build());
        }

        Client at(ClusterMember member) {
            return Client.builder()
                    .endpoints(member.clientUrl())
                    .authority(member.unit().host())
                    .sslContext(tls)
                    .retryMaxAttempts(1)
                    .build();
        }

        void put(ClusterMember member) throws Exception {
            try (var client = at(member)) {
                get(client.getKVClient().put(bytes("key"), bytes("value")));
            }
        }
    }

    /** Opens a new connection for each request, which makes a handshake with the certificates of that time. */
    private static final class Load implements AutoCloseable {
        private final List<Thread> threads = new ArrayList<>();
        private final List<Exception> failures = new ArrayList<>();
        private final AtomicInteger requests = new AtomicInteger();
        private final AtomicBoolean over = new AtomicBoolean();
        private volatile Login login;

        Load(KvorumCluster cluster, Login first) {
            login = first;
            for (var member : cluster.members()) {
                var thread = new Thread(() -> run(member));
                threads.add(thread);
                thread.start();
            }
        }

        private void run(ClusterMember member) {
            while (!over.get()) {
                try {
                    login.put(member);
                    requests.incrementAndGet();
                } catch (Exception e) {
                    synchronized (failures) {
                        failures.add(e);
                    }
                }
            }
        }

        /** Waits until every member has served some more connections. */
        void goOn() {
            int before = requests.get();
            MemberProcess.pause(STEP);
            KvorumCluster.await(
                    "more requests", () -> requests.get() > before + 10 ? Optional.of(true) : Optional.empty());
        }

        @Override
        public void close() {
            over.set(true);
            for (var thread : threads) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static void issue(TestCertificates authority, KvorumCluster cluster) {
        for (var member : cluster.members()) {
            var host = member.unit().host();
            // Connections to other loopback addresses come from 127.0.0.1.
            authority.issue(host, host, "127.0.0.1");
        }
    }

    private void configure(KvorumCluster cluster, Path authorities, String... more) {
        for (var member : cluster.members()) {
            var file = directory.resolve(member.unit().host());
            var flags = new ArrayList<>(List.of(
                    "--cert-file=" + file + ".pem",
                    "--key-file=" + file + ".key",
                    "--trusted-ca-file=" + authorities,
                    "--peer-cert-file=" + file + ".pem",
                    "--peer-key-file=" + file + ".key",
                    "--peer-trusted-ca-file=" + authorities));
            flags.addAll(Arrays.asList(more));
            member.setUnit(member.unit().plus(flags.toArray(String[]::new)));
        }
    }

    @Test
    void theAuthorityIsReplacedInThreeStepsWithoutAFailedRequest() throws Exception {
        var old = TestCertificates.authority(directory, "old");
        var next = TestCertificates.authority(directory, "next");
        var authorities = Files.copy(old.file(), directory.resolve("authorities.pem"));
        try (var cluster = KvorumCluster.prepare(directory, 3)) {
            issue(old, cluster);
            configure(cluster, authorities);
            cluster.members().forEach(ClusterMember::spawn);
            cluster.members().forEach(member -> member.process().awaitReady());
            var oldClient = Login.of(authorities, old.issue("client"));
            oldClient.put(cluster.member(0));

            var load = new Load(cluster, oldClient);
            try (load) {
                load.goOn();

                var both = old.join("both.pem", old.file(), next.file());
                Files.move(both, authorities, StandardCopyOption.REPLACE_EXISTING);
                load.login = Login.of(authorities, old.issue("client"));
                load.goOn();

                issue(next, cluster);
                load.goOn();
                load.login = Login.of(authorities, next.issue("client"));
                load.goOn();

                Files.copy(next.file(), authorities, StandardCopyOption.REPLACE_EXISTING);
                load.goOn();
            }

            assertThat(load.failures).isEmpty();
            assertThatThrownBy(() -> oldClient.put(cluster.member(0))).isNotNull();
            // A member that starts again connects to the others with new handshakes.
            var last = cluster.member(2);
            last.process().terminate();
            last.start();
            load.login.put(last);
        }
    }

    @Test
    void onlyValidCertificatesAndPasswordsAreAccepted() throws Exception {
        var authority = TestCertificates.authority(directory, "ca");
        var revoked = authority.issue("revoked");
        var list = authority.revoke("revoked.crl", Instant.now().minusSeconds(1), revoked.certificate());
        try (var cluster = KvorumCluster.prepare(directory, 1)) {
            issue(authority, cluster);
            configure(cluster, authority.file(), "--client-crl-file=" + list);
            var member = cluster.member(0);
            member.start();
            var expired = authority.issueUntil(Instant.now().minusSeconds(60), "expired");
            var foreign = TestCertificates.authority(directory, "foreign").issue("root");
            assertRefused(member, Login.of(authority.file(), expired), "certificate has expired");
            // The member names the authorities that it accepts, so the client does not even send this certificate.
            assertRefused(member, Login.of(authority.file(), foreign), "client didn't provide a certificate");
            assertRefused(member, Login.of(authority.file(), revoked), "revoked");

            var root = Login.of(authority.file(), authority.issue("root"));
            try (var client = root.at(member)) {
                var auth = client.getAuthClient();
                get(auth.userAdd(bytes("root"), bytes("secret")));
                get(auth.userGrantRole(bytes("root"), bytes("root")));
                get(auth.roleAdd(bytes("some")));
                get(auth.roleGrantPermission(bytes("some"), bytes("a"), bytes("b"), Permission.Type.READWRITE));
                get(auth.userAdd(bytes("alice"), bytes("wonder")));
                get(auth.userGrantRole(bytes("alice"), bytes("some")));
                get(auth.authEnable());
            }
            var nobody = Login.of(authority.file(), authority.issue("nobody"));
            try (var alice = password(nobody, member, "wonder");
                    var liar = password(nobody, member, "guess")) {
                get(alice.getKVClient().put(bytes("a1"), bytes("x")));
                assertThatThrownBy(() -> get(alice.getKVClient().put(bytes("b1"), bytes("x"))))
                        .hasMessageContaining("permission denied");
                assertThatThrownBy(() -> get(liar.getKVClient().put(bytes("a1"), bytes("x"))))
                        .hasMessageContaining("UNAUTHENTICATED");
            }
        }
    }

    /** The client would try again until its timeout, so the log of the member tells the result. */
    private static void assertRefused(ClusterMember member, Login login, String reason) {
        try (var client = login.at(member)) {
            var put = client.getKVClient().put(bytes("key"), bytes("value"));
            member.awaitLine(reason, KvorumCluster.TIMEOUT);
            assertThat(put.isDone() && !put.isCompletedExceptionally()).isFalse();
        }
    }

    private static Client password(Login login, ClusterMember member, String password) {
        return Client.builder()
                .endpoints(member.clientUrl())
                .authority(member.unit().host())
                .sslContext(login.tls())
                .user(bytes("alice"))
                .password(bytes(password))
                .retryMaxAttempts(1)
                .build();
    }
}
