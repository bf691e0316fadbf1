// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.kvorum.itests.support.Await;
import org.kvorum.tls.TestCertificates;

/** The life of two installations. It runs as a program of its own, in the namespaces that {@link ChartTest} creates. */
final class ChartLife {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String PODS = ApiClient.CORE + "/pods/";
    private static final String CLAIMS = ApiClient.CORE + "/persistentvolumeclaims/";

    private final Instant began = Instant.now();
    private final TestCertificates authority;
    private final ControlPlane plane;
    private final ApiClient api;
    private final Kubelet kubelet;

    private ChartLife(Path directory) throws GeneralSecurityException, IOException {
        authority = TestCertificates.authority(directory, "authority");
        plane = new ControlPlane(directory, authority);
        api = plane.api();
        kubelet = new Kubelet(api, directory);
    }

    /** The argument is an empty directory. */
    public static void main(String[] arguments) throws Exception {
        var life = new ChartLife(Path.of(arguments[0]));
        life.plane.start();
        life.withoutTls();
        life.withTls();
    }

    private void withoutTls() throws IOException, InterruptedException {
        var release = new Release(plane, "kvorum", "monitoring.dashboard=true", List.of());
        plane.growTo(2);
        release.apply("persistentVolumeClaimRetentionPolicy.whenDeleted=Delete");
        await("two initial members wait for the third, which has no node", () -> assertThat(
                        List.of("kvorum-0", "kvorum-1", "kvorum-2"))
                .filteredOn(name -> kubelet.log(name).contains("they have no data; waiting for kvorum-"))
                .hasSize(2));
        await("they are alive", () -> assertThat(kubelet.passing("livenessProbe"))
                .hasSize(2));
        assertThat(kubelet.passing("readinessProbe")).isEmpty();
        plane.growTo(5);
        awaitHealthy("three initial members", release, 3);

        var voters = release.voters();
        var pods = release.pods();
        api.delete(ApiClient.CORE + "/pods");
        awaitNew(release, pods);
        awaitHealthy("new addresses for all at once", release, 3);
        assertThat(release.voters()).isEqualTo(voters);

        // The pods end first, because this kubelet needs the config map as long as they run.
        api.delete(ApiClient.group("apps") + "/statefulsets/kvorum");
        await(
                "the volumes are deleted with the cluster",
                () -> assertThat(api.get(CLAIMS).list("items")).isEmpty());
        assertThat(release.helm("uninstall", "kvorum").status()).isZero();
    }

    private void withTls() throws IOException, InterruptedException {
        var client = authority.issue("client");
        var release = new Release(
                plane,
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
        awaitHealthy("one member", release, 1);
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
        await("an operator gives up the kept volume", () -> release.approve("kvorum-tls-3"));
        awaitHealthy("from 3 to 5 members again", release, 5);
    }

    private void scale(Release release, int replicas) throws IOException, InterruptedException {
        var before = release.pods();
        release.apply("replicaCount=" + replicas);
        awaitHealthy("from " + before.size() + " to " + replicas + " members", release, replicas);
        var after = release.pods();
        before.keySet().retainAll(after.keySet());
        assertThat(after).as("the other pods keep running").containsAllEntriesOf(before);
    }

    private void restart(Release release) throws IOException, InterruptedException {
        var voters = release.voters();
        var pods = release.pods();
        // Kubernetes would reject the change if the label were in a selector or in a volume claim.
        release.apply("commonLabels.restart=once");
        awaitNew(release, pods);
        awaitHealthy("a rolling restart", release, 3);
        assertThat(release.voters()).isEqualTo(voters);
    }

    private void evict(Release release) throws IOException, InterruptedException {
        var voters = release.voters();
        var pod = Map.of("kvorum-tls-0", Objects.requireNonNull(release.pods().get("kvorum-tls-0")));
        await("the budget allows one eviction", () -> assertThat(evict("kvorum-tls-0"))
                .isEqualTo(201));
        assertThat(evict("kvorum-tls-1")).as("a second eviction").isEqualTo(429);
        awaitNew(release, pod);
        awaitHealthy("a new address", release, 3);
        assertThat(release.voters()).isEqualTo(voters);
    }

    private int evict(String pod) throws IOException, InterruptedException {
        var eviction = "{'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': '%s'}}".formatted(pod);
        return api.send("POST", PODS + pod + "/eviction", eviction).statusCode();
    }

    /** The first member is the one that has once bootstrapped the cluster alone. */
    private void deleteVolume(Release release) throws IOException, InterruptedException {
        var id = release.voters().get("kvorum-tls-0");
        var pod = Map.of("kvorum-tls-0", Objects.requireNonNull(release.pods().get("kvorum-tls-0")));
        api.delete(CLAIMS + "data-kvorum-tls-0");
        api.delete(PODS + "kvorum-tls-0");
        awaitNew(release, pod);
        awaitHealthy("a deleted volume", release, 3);
        assertThat(release.voters()).as("it has forgotten its promises").doesNotContainValue(id);
    }

    private void defineCertificates() throws IOException, InterruptedException {
        api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {'metadata': {'name': 'certificates.cert-manager.io'},
                 'spec': {'group': 'cert-manager.io', 'scope': 'Namespaced',
                  'names': {'kind': 'Certificate', 'plural': 'certificates'},
                  'versions': [{'name': 'v1', 'served': true, 'storage': true, 'schema': {'openAPIV3Schema':
                   {'type': 'object', 'x-kubernetes-preserve-unknown-fields': true}}}]}}
                """);
        await("certificates are known", () -> api.get(ApiClient.group("cert-manager.io") + "/certificates"));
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

    private void awaitNew(Release release, Map<String, String> old) throws IOException, InterruptedException {
        await("new pods for " + old.keySet(), () -> {
            var pods = release.pods();
            assertThat(pods.keySet()).containsAll(old.keySet());
            assertThat(pods.values()).doesNotContainAnyElementsOf(old.values());
        });
    }

    private void awaitHealthy(String step, Release release, int replicas) throws IOException, InterruptedException {
        await(step + ": healthy", () -> release.assertHealthy(replicas));
        await(step + ": takes writes", () -> release.write(step));
    }

    /** Lets the kubelet work until an assertion holds. */
    private void await(String what, Await.Assertion assertion) throws IOException, InterruptedException {
        Await.every(500)
                .atMost(TIMEOUT)
                .until(
                        () -> what,
                        () -> {
                            plane.requireRunning();
                            kubelet.sync();
                            try {
                                assertion.check();
                                return Optional.<AssertionError>empty();
                            } catch (AssertionError notYet) {
                                return Optional.of(notYet);
                            }
                        },
                        Optional::isEmpty);
        System.out.println(Duration.between(began, Instant.now()).toSeconds() + " s: " + what);
    }
}
