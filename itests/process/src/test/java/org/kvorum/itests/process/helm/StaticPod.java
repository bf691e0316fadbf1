// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.itests.support.Await;

/** The datastore of the node: migrates it from etcd and back, with the steps of docs/operate/kubernetes.md. */
final class StaticPod {
    private static final Path MANIFEST = Path.of("/etc/kubernetes/manifests/etcd.yaml");
    private static final String ETCD_IMAGE = "localhost/etcd:test";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";

    private final Node node;
    private final String original;

    StaticPod(Node node) throws IOException {
        this.node = node;
        original = Files.readString(MANIFEST);
    }

    void migrate() throws IOException, InterruptedException {
        assertServes(ETCD_IMAGE);
        write();
        etcdctl("snapshot save /var/lib/before.db");
        replace(
                Node.IMAGE,
                original.replace(ETCD_IMAGE, Node.IMAGE + "\n    env: [{name: KVORUM_JAVA_OPTS, value: -Xmx2g}]"));
        assertThat(Node.exec("kube-system", "etcd-node", "cat /proc/1/cmdline")).contains("-Xmx2g");
    }

    void rollBack() throws IOException, InterruptedException {
        awaitReady(Node.IMAGE);
        replace(ETCD_IMAGE, original);
    }

    private void replace(String image, String manifest) throws IOException, InterruptedException {
        var before = stableKeys();
        node.print("the manifest changes to " + image);
        Files.writeString(MANIFEST, manifest);
        Await.every(500).untilAsserted(() -> assertServes(image));
        node.print(image + " serves");
        Await.every(500).untilAsserted(this::write);
        node.print("the API server writes and watches");
        awaitReady(image);
        etcdctl("endpoint status --cluster -w table");
        etcdctl("endpoint hashkv --cluster");
        assertThat(stableKeys()).containsAll(before);
    }

    private static void assertServes(String image) throws IOException, InterruptedException {
        assertThat(get("metrics").contains("\njvm_")).as("it is Kvorum").isEqualTo(image.equals(Node.IMAGE));
        assertThat(get("readyz")).startsWith("ok");
    }

    private void awaitReady(String image) {
        Await.every(1000).untilAsserted(() -> {
            var pod = node.api().get("/api/v1/namespaces/kube-system/pods/etcd-node");
            assertThat(pod.list("spec.containers").get(0).text("image")).isEqualTo(image);
            assertThat(pod.list("status.containerStatuses")).singleElement().satisfies(container -> {
                assertThat(container.text("ready")).isEqualTo("true");
                assertThat(container.text("restartCount")).isEqualTo("0");
            });
        });
        node.print("the static pod is ready, without a restart");
    }

    /** Creates an object, and waits until a watch has brought it to the cache of the API server. */
    private void write() throws IOException, InterruptedException {
        var name = "written-" + System.nanoTime();
        node.api().create(SECRETS, "{'metadata': {'name': '%s'}}".formatted(name));
        Await.every(500).untilAsserted(() -> node.api().get(SECRETS + "/" + name + "?resourceVersion=0"));
    }

    /** Returns the keys that no controller changes, with their values and revisions. */
    private static List<Json> stableKeys() throws IOException, InterruptedException {
        var keys = new ArrayList<Json>();
        for (var resource : List.of("namespaces", "secrets", "clusterrolebindings")) {
            var found = Json.parse(etcdctl("get -w json --prefix /registry/" + resource))
                    .list("kvs");
            assertThat(found).as(resource).isNotEmpty();
            keys.addAll(found);
        }
        return keys;
    }

    private static String get(String path) throws IOException, InterruptedException {
        return Programs.run("curl", "-sSf", "-m", "30", "http://127.0.0.1:2381/" + path);
    }

    private static String etcdctl(String arguments) throws IOException, InterruptedException {
        return Programs.run("sh", "-c", """
                pki=/etc/kubernetes/pki/etcd
                etcdctl --endpoints https://127.0.0.1:2379 --dial-timeout 1m --command-timeout 1m --cacert $pki/ca.crt \
                --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
                """ + arguments);
    }
}
