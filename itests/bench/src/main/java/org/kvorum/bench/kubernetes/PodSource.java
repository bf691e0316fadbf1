// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.kvorum.bench.kubernetes.Sources.APP;
import static org.kvorum.bench.kubernetes.Sources.NAMESPACE;
import static org.kvorum.bench.kubernetes.Sources.NODE;
import static org.kvorum.bench.kubernetes.Sources.POD;
import static org.kvorum.bench.kubernetes.Sources.REPLICA_SET;
import static org.kvorum.bench.kubernetes.Sources.TEMPLATE_HASH;
import static org.kvorum.bench.kubernetes.Sources.envelope;
import static org.kvorum.bench.kubernetes.Sources.item;
import static org.kvorum.bench.kubernetes.Sources.leaves;
import static org.kvorum.bench.kubernetes.Sources.manager;
import static org.kvorum.bench.kubernetes.Sources.message;
import static org.kvorum.bench.kubernetes.Sources.repeated;
import static org.kvorum.bench.kubernetes.Sources.set;
import static org.kvorum.bench.kubernetes.Sources.time;
import static org.kvorum.bench.kubernetes.Sources.uid;
import static org.kvorum.bench.kubernetes.Template.variable;

import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.bench.kubernetes.Template.Form;
import org.kvorum.bench.kubernetes.Template.Scope;

/**
 * The source of the {@link Template} of a pod: an application and a proxy, with the fields that a controller and a
 * kubelet write. A workload has its own names, images and settings; a pod its own name, UID, node, addresses and times;
 * a version its own times and container ID.
 */
final class PodSource {

    private static final String VOCABULARY = """
            access account address agent audit backend batch broker bucket buffer cache catalog checkout client
            cluster collector config database deadline debug domain endpoint exporter feature flush format gateway
            group header health host index interval inventory issuer ledger level limit listen locale logging
            metrics mode network offset origin payment policy pool profile queue quota region replica retry route
            runtime sampler schema search secret session shard storage stream tenant thread timeout token topic
            tracing upstream vault version window worker zone
            """;
    private static final List<String> WORDS = List.of(VOCABULARY.strip().split("\\s+", -1));
    private static final List<String> CONDITIONS =
            List.of("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled");
    private static final String TOKEN = "kube-api-access-" + variable(Scope.OBJECT, Form.NAME, 2, 5);
    private static final String POD_IP = "10.1" + digits(3, 2) + ".1" + digits(4, 2) + ".1" + digits(5, 2);
    private static final String HOST_IP = "172.20.1" + digits(6, 2) + ".1" + digits(7, 2);
    private static final String LABELS = "app.kubernetes.io/name app.kubernetes.io/version pod-template-hash";
    private static final String ANNOTATIONS = "checksum/config prometheus.io/scrape kubectl.kubernetes.io/restartedAt";

    private record Container(int number, String name, List<String> settings, List<String> values) {}

    private final SplittableRandom random;
    private final List<Container> containers;

    /**
     * @param seed chooses the names and the values of the settings
     * @param settings the number of environment variables of each container, which decides the size
     */
    PodSource(long seed, int settings) {
        random = new SplittableRandom(seed);
        containers = List.of(container(0, APP, settings), container(1, "proxy", settings));
    }

    private Container container(int number, String name, int settings) {
        return new Container(
                number,
                name,
                Stream.generate(() -> words("_", 2).toUpperCase(Locale.ROOT))
                        .limit(settings)
                        .toList(),
                Stream.generate(this::value).limit(settings).toList());
    }

    private String value() {
        int name = random.nextInt(100, 256);
        return switch (random.nextInt(4)) {
            case 0 -> variable(Scope.WORKLOAD, Form.DIGITS, name, 4);
            case 1 -> variable(Scope.WORKLOAD, Form.NAME, name, 8);
            case 2 -> "https://" + words("-", 2) + "." + NAMESPACE + ".svc.cluster.local/" + words("/", 2);
            default -> words(",", 2);
        };
    }

    private String words(String separator, int count) {
        return random.ints(count, 0, WORDS.size()).mapToObj(WORDS::get).collect(Collectors.joining(separator));
    }

    private static String digits(int name, int length) {
        return variable(Scope.OBJECT, Form.DIGITS, name, length);
    }

    String source() {
        return envelope("v1", "Pod", message(metadata(), spec(), status()));
    }

    private String metadata() {
        String labels = pairs(LABELS, APP, version(0), TEMPLATE_HASH);
        String annotations =
                pairs(ANNOTATIONS, variable(Scope.WORKLOAD, Form.HEX, 3, 64), "true", "2026-09-21T14:13:20Z");
        String owner = message("ReplicaSet", REPLICA_SET, uid(Scope.WORKLOAD, 10), "apps/v1");
        return message(
                POD,
                REPLICA_SET + "-",
                NAMESPACE,
                uid(Scope.OBJECT, 10),
                time(Scope.OBJECT, 0),
                labels,
                annotations,
                owner,
                managedFields());
    }

    private static String pairs(String names, String... values) {
        String[] keys = names.split(" ", -1);
        return repeated(IntStream.range(0, keys.length).mapToObj(i -> message(keys[i], values[i])));
    }

    private static String version(int container) {
        return "v2." + variable(Scope.WORKLOAD, Form.DIGITS, 20 + container, 2) + ".0";
    }

    private static String image(Container container) {
        return "registry.example.com/" + NAMESPACE + "/" + container.name;
    }

    private String spec() {
        String token = message(TOKEN, message("token", "kube-root-ca.crt", "ca.crt", "v1", "metadata.namespace"));
        String volumes = message(token, message("config", APP + "-config"), message("scratch", "Memory"));
        String tolerations = repeated(Stream.of("not-ready", "unreachable")
                .map(taint -> message("node.kubernetes.io/" + taint, "Exists", "", "NoExecute")));
        return message(
                volumes,
                repeated(containers.stream().map(PodSource::spec)),
                "Always",
                "ClusterFirst",
                APP,
                APP,
                NODE,
                "default-scheduler",
                tolerations,
                "PreemptLowerPriority",
                message("topology.kubernetes.io/zone", "ScheduleAnyway", pairs("app.kubernetes.io/name", APP)));
    }

    private static String spec(Container container) {
        String mounts = message(
                message("config", "/etc/" + container.name),
                message("scratch", "/tmp"),
                message(TOKEN, "/var/run/secrets/kubernetes.io/serviceaccount"));
        return message(
                container.name,
                image(container) + ":" + version(container.number),
                message("http", "TCP"),
                pairs(String.join(" ", container.settings), container.values.toArray(String[]::new)),
                resources(container),
                mounts,
                message("/healthz", "http", "HTTP"),
                message("/readyz", "http", "HTTP"),
                "/dev/termination-log",
                "IfNotPresent",
                message("ALL", "RuntimeDefault"),
                "File");
    }

    private static String resources(Container container) {
        String amount = variable(Scope.WORKLOAD, Form.DIGITS, 30 + container.number, 3);
        return message(pairs("cpu memory", "2", "4Gi"), pairs("cpu memory", amount + "m", amount + "Mi"));
    }

    private String status() {
        String conditions = repeated(IntStream.range(0, CONDITIONS.size())
                .mapToObj(i -> message(
                        CONDITIONS.get(i), "True", "", time(i % 2 == 0 ? Scope.VERSION : Scope.OBJECT, i), "", "")));
        return message(
                "Running",
                conditions,
                HOST_IP,
                POD_IP,
                time(Scope.OBJECT, 1),
                repeated(containers.stream().map(PodSource::status)),
                "Burstable",
                message(POD_IP),
                message(HOST_IP));
    }

    private static String status(Container container) {
        Scope runs = container.number == 0 ? Scope.VERSION : Scope.OBJECT;
        return message(
                container.name,
                message(time(runs, 6)),
                image(container) + ":" + version(container.number),
                image(container) + "@sha256:" + variable(Scope.WORKLOAD, Form.HEX, 40 + container.number, 64),
                "containerd://" + variable(runs, Form.HEX, 40, 64),
                resources(container),
                message(TOKEN, "/var/run/secrets/kubernetes.io/serviceaccount", "Disabled"));
    }

    String managedFields() {
        String metadata = set(
                "f:metadata",
                set("f:annotations", leaves(". " + ANNOTATIONS)),
                leaves("generateName"),
                set("f:labels", leaves(". " + LABELS)),
                set("f:ownerReferences", leaves("."), item("uid", uid(Scope.WORKLOAD, 10))));
        String spec = set(
                "f:spec",
                set(
                        "f:containers",
                        containers.stream().map(PodSource::managedFields).toArray(String[]::new)),
                leaves("dnsPolicy enableServiceLinks restartPolicy schedulerName securityContext serviceAccount"
                        + " serviceAccountName terminationGracePeriodSeconds topologySpreadConstraints"),
                set(
                        "f:volumes",
                        item("name", "config", leaves(". configMap name")),
                        item("name", "scratch", leaves(". emptyDir name"))));
        String status = set(
                "f:status",
                set(
                        "f:conditions",
                        CONDITIONS.stream()
                                .map(type ->
                                        item("type", type, leaves(". lastProbeTime lastTransitionTime status type")))
                                .toArray(String[]::new)),
                leaves("containerStatuses hostIP hostIPs phase podIP startTime"),
                set("f:podIPs", item("ip", POD_IP, leaves(". ip"))));
        return message(
                manager("kube-controller-manager", Scope.OBJECT, "{" + metadata + "," + spec + "}"),
                manager("kubelet", Scope.VERSION, "{" + status + "}"));
    }

    private static String managedFields(Container container) {
        return item(
                "name",
                container.name,
                set(
                        "f:env",
                        container.settings.stream()
                                .map(name -> item("name", name, leaves(". name value")))
                                .toArray(String[]::new)),
                leaves("image imagePullPolicy name ports terminationMessagePath terminationMessagePolicy"),
                set("f:livenessProbe", leaves("failureThreshold httpGet periodSeconds timeoutSeconds")),
                set("f:resources", set("f:limits", leaves("cpu memory")), set("f:requests", leaves("cpu memory"))),
                set("f:volumeMounts", item("mountPath", "/tmp", leaves(". mountPath name"))));
    }
}
