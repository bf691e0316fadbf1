// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** The container image without arguments, variables or volumes, as {@code docker run} starts it. */
final class PlainImage {
    private static final String PODS = "/api/v1/namespaces/default/pods/";

    private PlainImage() {}

    static void check(Node node) throws IOException, InterruptedException {
        node.api().create(PODS, """
                {'metadata': {'name': 'plain'},
                 'spec': {'restartPolicy': 'Never', 'containers': [{'name': 'plain', 'image': '%s'}]}}
                """.formatted(Node.IMAGE));
        node.await("the plain image is healthy", () -> exec("etcdctl endpoint health"));
        assertThat(exec("cat /proc/1/maps")).as("the AOT cache").contains("/kvorum.aot");
        assertThat(exec("""
                export ETCDCTL_DIAL_TIMEOUT=1m ETCDCTL_COMMAND_TIMEOUT=1m
                etcdctl put greeting hello
                kvorumctl get greeting
                etcdctl snapshot save /tmp/a.db
                etcdutl snapshot status /tmp/a.db
                kvorumutl snapshot restore /tmp/a.db --data-dir /tmp/restored
                kvorum --version
                ls /var/lib/kvorum/default.etcd/member/snap/db /tmp/restored/member/snap/db
                """)).contains("greeting\nhello\n");

        // The first process of a container ignores signals for which it has no handler.
        Programs.call(List.of("kubectl", "exec", "plain", "--", "kill", "-TERM", "1")); // may end with the container
        node.await("SIGTERM stops it", () -> assertThat(exitCode(node)).isNotEmpty());
        assertThat(exitCode(node)).isEqualTo("0");
        node.api().delete(PODS + "plain");
    }

    private static String exitCode(Node node) throws IOException, InterruptedException {
        return node.api()
                .get(PODS + "plain")
                .list("status.containerStatuses")
                .get(0)
                .text("state.terminated.exitCode");
    }

    private static String exec(String command) throws IOException, InterruptedException {
        return Node.exec("default", "plain", command);
    }
}
