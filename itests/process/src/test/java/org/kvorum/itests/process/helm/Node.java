// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.kvorum.itests.support.Await;

/** The Kubernetes node on which this program runs. {@code itests/process/kubernetes-node} has started it. */
final class Node {
    static final String IMAGE = "localhost/kvorum:test";

    private static final String PATH = "/api/v1/nodes/node";

    private final Instant began = Instant.now();
    private final ApiClient api = new ApiClient();
    private int volumes;

    ApiClient api() {
        return api;
    }

    /** Creates the namespace for the chart, with the policy "restricted". */
    void prepare() throws IOException, InterruptedException {
        api.create("/api/v1/namespaces", """
                {'metadata': {'name': '%s', 'labels': {'pod-security.kubernetes.io/enforce': 'restricted'}}}
                """.formatted(ApiClient.NAMESPACE));
        enforceAntiAffinity(false);
        await("the controllers run", () -> api.get(ApiClient.CORE + "/serviceaccounts/default"));
    }

    /** The scheduler ignores a rule for a topology label that the node lacks, so all members can share this one. */
    void enforceAntiAffinity(boolean enforce) throws IOException, InterruptedException {
        api.patch(
                PATH,
                "{'metadata': {'labels': {'kubernetes.io/hostname': %s}}}".formatted(enforce ? "'node'" : "null"));
    }

    /** Adds volumes that look like new file systems, and belong to root. Each is bound only once. */
    void addVolumes(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            var directory = Path.of("/var/lib/volume-" + volumes++);
            Files.createDirectories(directory.resolve("lost+found"));
            api.create("/api/v1/persistentvolumes", """
                    {'metadata': {'name': '%s'}, 'spec': {'capacity': {'storage': '10Gi'},
                     'accessModes': ['ReadWriteOnce'], 'local': {'path': '%s'},
                     'nodeAffinity': {'required': {'nodeSelectorTerms': [{'matchExpressions':
                      [{'key': 'kubernetes.io/os', 'operator': 'Exists'}]}]}}}}
                    """.formatted(directory.getFileName(), directory));
        }
    }

    /** Counts the pods of the chart that have ever passed a probe of the kubelet: Liveness or Readiness. */
    long podsThatPassed(String probe) throws IOException, InterruptedException {
        return api.send("GET", PATH + "/proxy/metrics/probes", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("prober_probe_total{container=\"kvorum\""))
                .filter(line -> line.contains("probe_type=\"" + probe + "\",result=\"successful\""))
                .count();
    }

    /** Runs a shell command in a pod, and returns its output. It must succeed. */
    static String exec(String namespace, String pod, String command) throws IOException, InterruptedException {
        return Programs.run("timeout", "4m", "kubectl", "exec", "-n", namespace, pod, "--", "sh", "-ec", command);
    }

    /** Waits until an assertion holds, and prints the step. Fails at once if a container of the chart has exited. */
    void await(String what, Await.Assertion assertion) {
        Await.every(1000)
                .atMost(Duration.ofMinutes(6))
                .until(
                        () -> what,
                        () -> {
                            var failure = failureOf(assertion);
                            assertNoRestart();
                            return failure;
                        },
                        Optional::isEmpty);
        print(what);
    }

    private static Optional<AssertionError> failureOf(Await.Assertion assertion) throws Exception {
        try {
            assertion.check();
            return Optional.empty();
        } catch (AssertionError notYet) {
            return Optional.of(notYet);
        }
    }

    private void assertNoRestart() throws IOException, InterruptedException {
        for (var pod : api.get(ApiClient.CORE + "/pods").list("items")) {
            for (var container : pod.list("status.containerStatuses")) {
                assertThat(container.text("restartCount"))
                        .as("restarts of %s: %s", pod.text("metadata.name"), container)
                        .isEqualTo("0");
            }
        }
    }

    void print(String step) {
        System.out.println(Duration.between(began, Instant.now()).toSeconds() + " s: " + step);
    }
}
