// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.kvorum.tls.TestCertificates;

/** The life of an installation of the chart, in three scenarios. */
final class ChartLife {
    private static final String PODS = ApiClient.CORE + "/pods/";
    private static final String CLAIMS = ApiClient.CORE + "/persistentvolumeclaims/";

    /** As in the notes of the chart. */
    private static final String TLS_ETCDCTL = "etcdctl --endpoints https://localhost:2379"
            + " --cacert /etc/kvorum/client/ca.crt --cert /etc/kvorum/client/tls.crt --key /etc/kvorum/client/tls.key";

    private final Node node;
    private final ApiClient api;
    private final TestCertificates authority;

    ChartLife(Node node, Path directory) {
        this.node = node;
        api = node.api();
        authority = TestCertificates.authority(directory, "authority");
    }

    /** Bootstraps three members with the default values, and replaces all pods. The node must have no free volume. */
    void bootstrap() throws IOException, InterruptedException {
        var release = new Release(node, "kvorum", "monitoring.dashboard=true", List.of());
        node.addVolumes(2);
        node.enforceAntiAffinity(true);
        release.apply("persistentVolumeClaimRetentionPolicy.whenDeleted=Delete");
        node.await(
                "two members do not share a node",
                () -> assertThat(api.get(PODS).toString()).contains("match pod anti-affinity rules"));
        node.enforceAntiAffinity(false);
        awaitTwoWaiting(release);
        node.addVolumes(1);
        release.awaitHealthy("three initial members", 3);
        assertThat(release.exec("cat /proc/1/status"))
                .contains("Uid:\t65534", "CapBnd:\t0000000000000000", "NoNewPrivs:\t1", "Seccomp:\t2");
        assertThat(release.exec("cat /proc/1/maps")).contains("/kvorum.aot");
        assertThat(release.exec("touch /var/cache/kvorum/a || true")).contains("Read-only file system");
        node.await("a pod reaches the service", () -> release.exec("etcdctl --endpoints http://kvorum:2379 get a"));
        // A busy machine causes warnings, which have the exit code 10.
        node.await("doctor finds no fault", () -> release.exec("kvorumctl doctor || [ $? = 10 ]"));

        var voters = release.voters();
        var pods = release.pods();
        api.delete(PODS);
        release.awaitNew(pods);
        release.awaitHealthy("new addresses for all at once", 3);
        assertThat(release.voters()).isEqualTo(voters);

        release.uninstall();
        node.await(
                "the volumes are deleted with the cluster",
                () -> assertThat(api.get(CLAIMS).list("items")).isEmpty());
    }

    private void awaitTwoWaiting(Release release) throws IOException, InterruptedException {
        node.await("two initial members wait for the third, which has no volume", () -> {
            var logs = new ArrayList<String>();
            for (var pod : release.pods().keySet()) {
                logs.add(api.send("GET", PODS + pod + "/log", "").body());
            }
            assertThat(logs)
                    .filteredOn(log -> log.contains("they have no data; waiting for kvorum-"))
                    .hasSize(2);
        });
        node.await(
                "they are alive",
                () -> assertThat(node.podsThatPassed("Liveness")).isEqualTo(2));
        assertThat(node.podsThatPassed("Readiness")).isZero();
    }

    /** Loses all volumes of a cluster that has an encrypted backup and {@code restoreIfEmpty}. */
    void backup() throws GeneralSecurityException, IOException, InterruptedException {
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        node.addVolumes(7);
        api.create(
                ApiClient.CORE + "/secrets",
                "{'metadata': {'name': 'identity'}, 'stringData': {'identity': '%s'}}".formatted(keys.getPrivate()));
        api.create(CLAIMS, """
                {'metadata': {'name': 'backup'},
                 'spec': {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}}}
                """);
        var volume = "extraVolumes[0].name=backup,extraVolumes[0].persistentVolumeClaim.claimName=backup,"
                + "extraVolumeMounts[0].name=backup,extraVolumeMounts[0].mountPath=/backup";
        var release = new Release(node, "kvorum-backup", volume, List.of());
        release.apply("backup.target=file:///backup,backup.restoreIfEmpty=true,backup.identitySecretName=identity,"
                + "backup.recipients={" + keys.getPublic() + "}");
        release.awaitHealthy("a cluster with a backup", 3);
        awaitBackup(release);
        release.awaitHealthy("a write after the base snapshot", 3);
        awaitBackup(release);

        var pods = release.pods();
        for (var pod : pods.keySet()) {
            api.delete(CLAIMS + "data-" + pod);
        }
        api.delete(PODS);
        release.awaitNew(pods);
        release.awaitHealthy("the loss of all volumes", 3);
        var revision =
                release.range(release.addresses().get(0), "written", true).text("header.revision");
        assertThat(Long.parseLong(revision)).as("a restore raises the revision").isGreaterThan(1_000_000_000);
        awaitBackup(release);
        release.uninstall();
    }

    private void awaitBackup(Release release) {
        node.await("the backup has all writes", () -> {
            // After its reads, every member has applied all writes.
            release.assertHealthy(3);
            var metrics = new ArrayList<List<String>>();
            for (var address : release.addresses()) {
                metrics.add(Programs.run("curl", "-sSf", "-m", "10", "http://" + address + ":2381/metrics")
                        .lines()
                        .filter(line -> line.startsWith("kvorum_backup_"))
                        .toList());
            }
            assertThat(metrics)
                    .anySatisfy(lines -> assertThat(lines)
                            .contains(
                                    "kvorum_backup_writing 1",
                                    "kvorum_backup_lag_seconds 0",
                                    "kvorum_backup_problems 0")
                            .doesNotContain("kvorum_backup_last_snapshot_timestamp_seconds 0"));
        });
    }

    /** Scales a cluster with TLS, restarts it, evicts a pod and deletes a volume. */
    void scaling() throws IOException, InterruptedException {
        node.addVolumes(7);
        var client = authority.issue("client");
        var release = new Release(
                node,
                "kvorum-tls",
                "tls.client.issuerRef.name=test,tls.peer.issuerRef.name=test",
                List.of(
                        "--cacert",
                        authority.file().toString(),
                        "--cert",
                        client.certificateFile().toString(),
                        "--key",
                        client.keyFile().toString()));
        defineCertificates();
        release.apply("replicaCount=1");
        issueCertificates();
        release.awaitHealthy("one member", 1);
        scale(release, 3);
        scale(release, 5);
        scale(release, 3);
        assertThat(release.tryToApply("replicaCount=1").output()).contains("set replicaCount to at least 2");
        assertThat(release.tryToApply("clusterDomain=other").output())
                .contains("the URLs of the members cannot change");
        assertThat(release.tryToApply("fullnameOverride=other").output())
                .contains("the name of the cluster cannot change");
        restart(release);
        evict(release);
        deleteVolume(release);

        // One member comes back with the data of its removed id, and one without data.
        api.delete(CLAIMS + "data-kvorum-tls-4");
        release.apply("replicaCount=5");
        approve(release, "kvorum-tls-3");
        release.awaitHealthy("from 3 to 5 members again", 5);
        release.uninstall();
    }

    private void scale(Release release, int replicas) throws IOException, InterruptedException {
        var before = release.pods();
        release.apply("replicaCount=" + replicas);
        release.awaitHealthy("from " + before.size() + " to " + replicas + " members", replicas);
        var after = release.pods();
        before.keySet().retainAll(after.keySet());
        assertThat(after).as("the other pods keep running").containsAllEntriesOf(before);
    }

    private void restart(Release release) throws IOException, InterruptedException {
        var voters = release.voters();
        var pods = release.pods();
        // Kubernetes would reject the change if the label were in a selector or in a volume claim.
        release.apply("commonLabels.restart=once");
        release.writeUntilNew(pods);
        release.awaitHealthy("a rolling restart", 3);
        assertThat(release.voters()).isEqualTo(voters);
    }

    private void evict(Release release) throws IOException, InterruptedException {
        var voters = release.voters();
        Map<String, String> pod =
                Map.of("kvorum-tls-0", Objects.requireNonNull(release.pods().get("kvorum-tls-0")));
        node.await(
                "the budget allows one eviction",
                () -> assertThat(evict("kvorum-tls-0")).isEqualTo(201));
        assertThat(evict("kvorum-tls-1")).as("a second eviction").isEqualTo(429);
        release.writeUntilNew(pod);
        release.awaitHealthy("a new address", 3);
        assertThat(release.voters()).isEqualTo(voters);
    }

    private int evict(String pod) throws IOException, InterruptedException {
        var eviction = "{'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': '%s'}}".formatted(pod);
        return api.send("POST", PODS + pod + "/eviction", eviction).statusCode();
    }

    /** The first member is the one that has once bootstrapped the cluster alone. */
    private void deleteVolume(Release release) throws IOException, InterruptedException {
        var id = release.voters().get("kvorum-tls-0");
        Map<String, String> pod =
                Map.of("kvorum-tls-0", Objects.requireNonNull(release.pods().get("kvorum-tls-0")));
        api.delete(CLAIMS + "data-kvorum-tls-0");
        api.delete(PODS + "kvorum-tls-0");
        release.writeUntilNew(pod);
        approve(release, "kvorum-tls-0");
        release.awaitHealthy("a deleted volume", 3);
        assertThat(release.voters()).as("it has forgotten its promises").doesNotContainValue(id);
    }

    /** As in helm.md: the command runs in another pod, which is ready. It fails until the member has asked. */
    private void approve(Release release, String member) {
        node.await(
                "an operator gives up the volume of " + member,
                () -> assertThat(release.exec(1, "echo yes | " + TLS_ETCDCTL + " repair approve " + member))
                        .contains("Approved"));
    }

    private void defineCertificates() throws IOException, InterruptedException {
        api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {'metadata': {'name': 'certificates.cert-manager.io'},
                 'spec': {'group': 'cert-manager.io', 'scope': 'Namespaced',
                  'names': {'kind': 'Certificate', 'plural': 'certificates'},
                  'versions': [{'name': 'v1', 'served': true, 'storage': true, 'schema': {'openAPIV3Schema':
                   {'type': 'object', 'x-kubernetes-preserve-unknown-fields': true}}}]}}
                """);
        node.await("certificates are known", () -> api.get(ApiClient.group("cert-manager.io") + "/certificates"));
    }

    /** Does the work of cert-manager. */
    private void issueCertificates() throws IOException, InterruptedException {
        for (var request :
                api.get(ApiClient.group("cert-manager.io") + "/certificates").list("items")) {
            var names = request.list("spec.dnsNames").stream().map(Json::text).toArray(String[]::new);
            var issued = authority.issue(request.text("spec.commonName"), names);
            api.create(ApiClient.CORE + "/secrets", """
                    {'metadata': {'name': '%s'}, 'data': {'tls.crt': '%s', 'tls.key': '%s', 'ca.crt': '%s'}}
                    """.formatted(
                            request.text("spec.secretName"),
                            encode(issued.certificateFile()),
                            encode(issued.keyFile()),
                            encode(authority.file())));
        }
    }

    private static String encode(Path file) throws IOException {
        return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
    }
}
