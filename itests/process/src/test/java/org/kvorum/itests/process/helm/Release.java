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
    /** The timeouts are for a busy machine. */
    private static final String VALUES =
            "image.registry=localhost,image.tag=test,extraArgs={--election-timeout=3000,--heartbeat-interval=300}";

    private final Node node;
    private final ApiClient api;
    private final String name;
    private final String values;
    private final List<String> credentials;
    private final List<String> sent = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();

    /**
     * Installs nothing yet.
     *
     * @param name contains "kvorum", so that it is also the name of the objects
     * @param values as for {@code --set}
     * @param credentials the options of curl for TLS; none without it
     */
    Release(Node node, String name, String values, List<String> credentials) {
        this.node = node;
        this.api = node.api();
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

    private static Programs.Result helm(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("helm", "--namespace=" + ApiClient.NAMESPACE));
        command.addAll(List.of(arguments));
        return Programs.call(command);
    }

    void uninstall() throws IOException, InterruptedException {
        var result = helm("uninstall", name);
        assertThat(result.status()).as(result.output()).isZero();
        node.await(
                name + " is uninstalled, after " + acknowledged.size() + " checked writes",
                () -> assertThat(pods()).isEmpty());
    }

    /** Waits until other pods have replaced these. */
    void awaitNew(Map<String, String> old) {
        node.await("new pods for " + old.keySet(), () -> assertNew(old));
    }

    /** Like {@link #awaitNew}, but keeps writing. Those writes may fail. */
    void writeUntilNew(Map<String, String> old) {
        node.await("new pods for " + old.keySet(), () -> {
            write();
            assertNew(old);
        });
    }

    private void assertNew(Map<String, String> old) throws IOException, InterruptedException {
        var pods = pods();
        assertThat(pods.keySet()).containsAll(old.keySet());
        assertThat(pods.values()).doesNotContainAnyElementsOf(old.values());
    }

    void awaitHealthy(String step, int replicas) {
        node.await(step + ": healthy", () -> {
            assertHealthy(replicas);
            write();
        });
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
            assertThat(range(address, "written", false).list("kvs"))
                    .map(pair -> pair.text("value"))
                    .containsAll(acknowledged)
                    .isSubsetOf(sent);
        }
    }

    /** Reads the keys that begin with {@code directory/} from one member. */
    Json range(String address, String directory, boolean countOnly) throws IOException, InterruptedException {
        return call(
                address,
                "kv/range",
                "{'key': '%s', 'range_end': '%s', 'count_only': %s}"
                        .formatted(encode(directory + "/"), encode(directory + "0"), countOnly));
    }

    /** Writes a new key through the address of the service. If that succeeds, every member must have it from now on. */
    private void write() throws IOException, InterruptedException {
        var key = encode("written/" + sent.size());
        sent.add(key);
        var service = api.get(ApiClient.CORE + "/services/" + name).text("spec.clusterIP");
        call(service, "kv/put", "{'key': '%1$s', 'value': '%1$s'}".formatted(key));
        acknowledged.add(key);
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Runs a shell command in the first pod. It must succeed. */
    String exec(String command) throws IOException, InterruptedException {
        return exec(0, command);
    }

    String exec(int pod, String command) throws IOException, InterruptedException {
        return Node.exec(ApiClient.NAMESPACE, name + "-" + pod, command);
    }

    /** Returns the addresses to which the client service leads. */
    List<String> addresses() throws IOException, InterruptedException {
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
        var command = new ArrayList<>(List.of("curl", "-sSf", "-m", "10", "-d", body.replace('\'', '"')));
        command.addAll(credentials);
        command.addAll(List.of("--resolve", host + ":" + address));
        command.add((credentials.isEmpty() ? "http://" : "https://") + host + "/v3/" + method);
        return Json.parse(Programs.run(command.toArray(String[]::new)));
    }
}
