// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.ShortLived;
import org.kvorum.tls.TestCertificates;

/**
 * The real API server, controllers, scheduler and name server of Kubernetes, with Kvorum as their store. They use fixed
 * ports, and end only with the namespace of process ids in which they run.
 */
final class ControlPlane {
    /** The address of the name server, on the bridge that connects the pods. */
    static final String GATEWAY = "10.0.0.1";

    static final String BRIDGE = "pods";

    private static final int VOLUMES = 12;

    private final Path directory;
    private final TestCertificates authority;
    private final ApiClient api;
    private final Map<String, Process> programs = new HashMap<>();
    private int nodes;

    ControlPlane(Path directory, TestCertificates authority) throws GeneralSecurityException, IOException {
        this.directory = directory;
        this.authority = authority;
        this.api = new ApiClient(authority.self().certificate());
    }

    ApiClient api() {
        return api;
    }

    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    /** Starts all programs. The cluster then has a namespace with the policy "restricted", and empty volumes. */
    void start() throws IOException, InterruptedException {
        Programs.run("sh", "-ec", """
                ip link set lo up
                ip link add name %1$s type bridge
                ip address add %2$s/24 dev %1$s
                ip link set dev %1$s up
                """.formatted(BRIDGE, GATEWAY));
        Files.writeString(
                kubeconfig(), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: %s}}]
                """.formatted(ApiClient.NAMESPACE, ApiClient.URL, authority.file(), ApiClient.TOKEN));
        startApiServer();
        startControllers();
        api.create("/api/v1/namespaces", """
                {'metadata': {'name': '%s', 'labels': {'pod-security.kubernetes.io/enforce': 'restricted'}}}
                """.formatted(ApiClient.NAMESPACE));
        api.create(ApiClient.CORE + "/serviceaccounts", "{'metadata': {'name': 'default'}}");
        for (int i = 0; i < VOLUMES; i++) {
            api.create("/api/v1/persistentvolumes", """
                    {'metadata': {'name': 'volume-%d'}, 'spec': {'capacity': {'storage': '10Gi'},
                     'accessModes': ['ReadWriteOnce'], 'hostPath': {'path': '%s'}}}
                    """.formatted(i, directory.resolve("volume-" + i)));
        }
    }

    private void startApiServer() throws IOException, InterruptedException {
        start(
                "store",
                "env",
                "KVORUM_JAVA_OPTS=" + ShortLived.JAVA_OPTIONS,
                Programs.DISTRIBUTION.resolve("bin/kvorum").toString(),
                "--data-dir=" + directory.resolve("store"));
        var certificate = authority.issue("kube-apiserver", "127.0.0.1");
        var tokens = Files.writeString(directory.resolve("tokens"), ApiClient.TOKEN + ",admin,admin,system:masters\n");
        start(
                "kube-apiserver",
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379",
                "--advertise-address=" + GATEWAY,
                "--service-cluster-ip-range=10.96.0.0/24",
                "--tls-cert-file=" + certificate.certificateFile(),
                "--tls-private-key-file=" + certificate.keyFile(),
                "--token-auth-file=" + tokens,
                "--service-account-issuer=" + ApiClient.URL,
                "--service-account-key-file=" + certificate.certificateFile(),
                "--service-account-signing-key-file=" + certificate.keyFile(),
                "--disable-admission-plugins=TaintNodesByCondition");
        Await.every(500).until(() -> {
            requireRunning();
            return isReady();
        });
    }

    private boolean isReady() throws IOException, InterruptedException {
        try {
            return api.send("GET", "/readyz", "").statusCode() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    private void startControllers() throws IOException {
        var config = "--kubeconfig=" + kubeconfig();
        start(
                "kube-controller-manager",
                "kube-controller-manager",
                config,
                "--leader-elect=false",
                "--secure-port=0",
                "--controllers=statefulset,endpointslice,disruption,persistentvolume-binder,pvc-protection,"
                        + "garbagecollector");
        start("kube-scheduler", "kube-scheduler", config, "--leader-elect=false", "--secure-port=0");
        // Answers are stale for a while, also those for names that do not exist yet. The usual time is 30 s.
        var corefile = Files.writeString(directory.resolve("Corefile"), """
                .:53 {
                    kubernetes cluster.local in-addr.arpa {
                        kubeconfig %s test
                        ttl 2
                    }
                    cache 2
                }
                """.formatted(kubeconfig()));
        start("coredns", "coredns", "-conf", corefile.toString());
    }

    private void start(String name, String... command) throws IOException {
        programs.put(name, Programs.start(directory.resolve(name + ".log"), List.of(command)));
    }

    void requireRunning() {
        programs.forEach((name, process) ->
                assertThat(process.isAlive()).as("%s runs", name).isTrue());
    }

    /** Adds nodes until there are so many. */
    void growTo(int count) throws IOException, InterruptedException {
        for (; nodes < count; nodes++) {
            api.create("/api/v1/nodes", """
                    {'metadata': {'name': 'node-%1$d', 'labels': {'kubernetes.io/hostname': 'node-%1$d'}},
                     'status': {'capacity': {'cpu': '8', 'memory': '32Gi', 'pods': '100'}}}
                    """.formatted(nodes));
        }
    }
}
