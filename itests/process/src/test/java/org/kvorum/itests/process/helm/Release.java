// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An installation of the chart, as its operator and its clients see it. */
final class Release {
    /** For a busy machine. */
    private static final String VALUES =
            "javaOptions=-XX:TieredStopAtLevel=1,extraArgs={--election-timeout=3000,--heartbeat-interval=300}";

    private final ControlPlane plane;
    private final ApiClient api;
    private final String name;
    private final String values;
    private final List<String> credentials;
    private final List<String> written = new ArrayList<>();

    /**
     * Installs nothing yet.
     *
     * @param name contains "kvorum", so that it is also the name of the objects
     * @param values as for {@code --set}
     * @param credentials the options of curl for TLS; none without it
     */
    Release(ControlPlane plane, String name, String values, List<String> credentials) {
        this.plane = plane;
        this.api = plane.api();
        this.name = name;
        this.values = values;
        this.credentials = credentials;
    }

    /** Installs the chart, or changes some values of the installation. */
    void apply(String more) throws IOException, InterruptedException {
        var result = tryToApply(more);
        assertThat(result.status()).as(result.output()).isZero();
    }

    Programs.Result tryToApply(String more) throws IOException, InterruptedException {
        return helm(
                "upgrade",
                "--install",
                "--reuse-values",
                name,
                Programs.CHART,
                "--set",
                String.join(",", VALUES, values, more));
    }

    Programs.Result helm(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("helm", "--kubeconfig=" + plane.kubeconfig()));
        command.addAll(List.of(arguments));
        return Programs.call(command);
    }

    /** Returns the unique id of each pod, by its name. */
    Map<String, String> pods() throws IOException, InterruptedException {
        var pods = new TreeMap<String, String>();
        for (var pod : api.get(ApiClient.CORE + "/pods?labelSelector=app.kubernetes.io/instance=" + name)
                .list("items")) {
            pods.put(pod.text("metadata.name"), pod.text("metadata.uid"));
        }
        return pods;
    }

    /** Returns the id of each voter, by its name. */
    Map<String, String> voters() throws IOException, InterruptedException {
        return voters(addresses().get(0));
    }

    private Map<String, String> voters(String address) throws IOException, InterruptedException {
        var voters = new TreeMap<String, String>();
        var members = call(address, "cluster/member/list", "{}").list("members");
        for (var member : members) {
            assertThat(member.has("isLearner")).as("a learner: %s", member).isFalse();
            voters.put(member.text("name"), member.text("ID"));
        }
        assertThat(voters).hasSameSizeAs(members);
        return voters;
    }

    /** Asserts that all pods are up to date and ready, that exactly they vote, and that each has all keys. */
    void assertHealthy(int replicas) throws IOException, InterruptedException {
        var set = api.get(ApiClient.group("apps") + "/statefulsets/" + name);
        assertThat(set.text("status.observedGeneration")).isEqualTo(set.text("metadata.generation"));
        assertThat(List.of("replicas", "updatedReplicas", "readyReplicas"))
                .allSatisfy(count ->
                        assertThat(set.text("status." + count)).as(count).isEqualTo("" + replicas));
        var addresses = addresses();
        assertThat(addresses).as("the addresses of the service").hasSize(replicas);
        for (var address : addresses) {
            assertThat(voters(address).keySet()).isEqualTo(pods().keySet());
            var pairs = call(address, "kv/range", "{\"key\": \"AA==\", \"range_end\": \"AA==\"}")
                    .list("kvs");
            assertThat(pairs).map(pair -> pair.text("value")).containsExactlyInAnyOrderElementsOf(written);
        }
    }

    /** Writes a key that every member must have from now on. After a failure, it must be written again. */
    void write(String text) throws IOException, InterruptedException {
        var encoded = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        var addresses = addresses();
        assertThat(addresses).isNotEmpty();
        call(addresses.get(0), "kv/put", "{\"key\": \"%1$s\", \"value\": \"%1$s\"}".formatted(encoded));
        written.add(encoded);
    }

    /** Approves the repair of a member, with TLS. */
    void approve(String member) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("sh", "-c", "echo yes | \"$@\"", "sh"));
        command.add(Programs.DISTRIBUTION.resolve("bin/kvorumctl").toString());
        command.addAll(credentials);
        // The certificate has no addresses.
        command.add("--insecure-skip-tls-verify");
        command.addAll(List.of("--endpoints=https://" + addresses().get(0) + ":2379", "repair", "approve", member));
        assertThat(Programs.run(command.toArray(String[]::new))).contains("Approved");
    }

    /** Returns the addresses to which the client service leads. */
    private List<String> addresses() throws IOException, InterruptedException {
        var path = ApiClient.group("discovery.k8s.io") + "/endpointslices?labelSelector=kubernetes.io/service-name=";
        return api.get(path + name).list("items").stream()
                .flatMap(slice -> slice.list("endpoints").stream())
                .filter(endpoint -> endpoint.text("conditions.ready").equals("true"))
                .map(endpoint -> endpoint.list("addresses").get(0).text())
                .toList();
    }

    /** Calls the JSON gateway of one member, under the name of the service. */
    private Json call(String address, String method, String body) throws IOException, InterruptedException {
        var host = name + "." + ApiClient.NAMESPACE + ".svc:2379";
        var command = new ArrayList<>(List.of("curl", "-sSf", "--noproxy", "*", "-m", "10", "-d", body));
        command.addAll(credentials);
        command.addAll(List.of("--resolve", host + ":" + address));
        command.add((credentials.isEmpty() ? "http://" : "https://") + host + "/v3/" + method);
        return Json.parse(Programs.run(command.toArray(String[]::new)));
    }
}
