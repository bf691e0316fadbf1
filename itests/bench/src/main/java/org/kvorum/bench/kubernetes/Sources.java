// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.kvorum.bench.kubernetes.Template.variable;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.bench.kubernetes.Template.Form;
import org.kvorum.bench.kubernetes.Template.Scope;

/** The sources of the {@link Template}s of keys and of small objects, and the parts that all objects have. */
final class Sources {

    /** The names of the 16 namespaces are this and a hexadecimal digit. */
    static final String NAMESPACE_STEM = "team-";

    static final String NAMESPACE = NAMESPACE_STEM + variable(Scope.WORKLOAD, Form.HEX, 0, 1);
    static final String APP = "service-" + variable(Scope.WORKLOAD, Form.NAME, 1, 6);
    static final String TEMPLATE_HASH = variable(Scope.WORKLOAD, Form.NAME, 2, 10);
    static final String REPLICA_SET = APP + "-" + TEMPLATE_HASH;
    static final String POD = REPLICA_SET + "-" + variable(Scope.OBJECT, Form.UNIQUE_NAME, 0, 5);
    static final String NODE = "worker-pool-1-" + variable(Scope.OBJECT, Form.UNIQUE_NAME, 0, 5) + ".compute.internal";

    private static final String LEASES = "kube-node-lease";
    private static final String EVENT = POD + "." + variable(Scope.OBJECT, Form.HEX, 1, 16);
    private static final int UID = 10;

    private Sources() {}

    static String key(Resource resource) {
        return resource.prefix()
                + switch (resource) {
                    case LEASES -> LEASES + "/" + NODE;
                    case PODS -> NAMESPACE + "/" + POD;
                    case EVENTS -> NAMESPACE + "/" + EVENT;
                };
    }

    static String lease() {
        String owner = message("Node", NODE, uid(Scope.OBJECT, 20), "v1");
        String fields = "{" + set("f:metadata", set("f:ownerReferences", item("uid", uid(Scope.OBJECT, 20)))) + ","
                + set("f:spec", leaves("holderIdentity leaseDurationSeconds renewTime")) + "}";
        String metadata = message(
                NODE,
                LEASES,
                uid(Scope.OBJECT, UID),
                time(Scope.OBJECT, 0),
                owner,
                manager("kubelet", Scope.VERSION, fields));
        String renewed = time(Scope.VERSION, 0) + variable(Scope.VERSION, Form.HEX, 1, 5);
        return envelope("coordination.k8s.io/v1", "Lease", message(metadata, message(NODE, "(", renewed)));
    }

    static String event() {
        String fields = "{" + leaves("count firstTimestamp involvedObject lastTimestamp message reason type") + "}";
        String metadata = message(
                EVENT,
                NAMESPACE,
                uid(Scope.OBJECT, UID),
                time(Scope.OBJECT, 0),
                manager("kubelet", Scope.OBJECT, fields));
        String involved = message("Pod", NAMESPACE, POD, uid(Scope.OBJECT, 20), "v1");
        return envelope(
                "v1",
                "Event",
                message(
                        metadata,
                        involved,
                        "Started",
                        "Started container " + APP,
                        message("kubelet", NODE),
                        time(Scope.OBJECT, 0),
                        "Normal"));
    }

    static String envelope(String apiVersion, String kind, String object) {
        return "k8s\0" + message(message(apiVersion, kind), object, "", "");
    }

    /** Returns a protobuf message with these strings or messages as its fields 1, 2, and so on. */
    static String message(String... fields) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < fields.length; i++) {
            varint(out, (i + 1) << 3 | 2);
            varint(out, fields[i].length());
            out.append(fields[i]);
        }
        return out.toString();
    }

    /** Returns a protobuf message with one repeated field. */
    static String repeated(Stream<String> elements) {
        return elements.map(Sources::message).collect(Collectors.joining());
    }

    private static void varint(StringBuilder out, int value) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            out.append((char) ((rest & 0x7f) | 0x80));
        }
        out.append((char) rest);
    }

    static String time(Scope scope, int name) {
        return "\b" + variable(scope, Form.TIME, name, 5) + "\20\0";
    }

    /** Returns a UUID, which takes five names of variables. */
    static String uid(Scope scope, int name) {
        int[] lengths = {8, 4, 4, 4, 12};
        return IntStream.range(0, lengths.length)
                .mapToObj(i -> variable(scope, Form.HEX, name + i, lengths[i]))
                .collect(Collectors.joining("-"));
    }

    /** Returns an entry of {@code managedFields}. */
    static String manager(String name, Scope changes, String fields) {
        return message(name, "Update", "v1", time(changes, 0), "FieldsV1", message(fields));
    }

    /** Returns a member of the JSON in {@code managedFields}. */
    static String set(String name, String... members) {
        return "\"" + name + "\":{" + String.join(",", members) + "}";
    }

    /** Returns the member for an element of a list. */
    static String item(String key, String value, String... members) {
        return set("k:{\\\"" + key + "\\\":\\\"" + value + "\\\"}", members);
    }

    /** Returns the members for these fields, which are separated by spaces. */
    static String leaves(String names) {
        return Stream.of(names.split(" ", -1))
                .map(name -> set(name.equals(".") ? name : "f:" + name))
                .collect(Collectors.joining(","));
    }
}
