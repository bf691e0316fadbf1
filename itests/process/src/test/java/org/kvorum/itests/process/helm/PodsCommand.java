// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import org.kvorum.itests.support.Await;

/** The tests of {@code itests/process/pods}. They run on the node, as root, and must not be started elsewhere. */
final class PodsCommand {
    private PodsCommand() {}

    /** The arguments are the directory of the node, and the scenarios; without any, all run. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int status = 0;
        try {
            run(Path.of(arguments[0]), List.of(arguments).subList(1, arguments.length));
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace(System.out);
            var state = Programs.call(List.of("kubectl", "--request-timeout=30s", "describe", "-A", "pods,pvc,nodes"));
            Files.writeString(Path.of(arguments[0], "log", "objects.log"), state.output());
            status = 1;
        }
        System.exit(status);
    }

    private static void run(Path directory, List<String> selected) throws Exception {
        var node = new Node();
        var chart = new ChartLife(node, directory);
        var scenarios = new LinkedHashMap<String, Await.Assertion>();
        scenarios.put("image", () -> PlainImage.check(node));
        scenarios.put("bootstrap", chart::bootstrap);
        scenarios.put("scaling", chart::scaling);
        scenarios.put("memory", () -> MemoryLimit.check(node));
        scenarios.put("backup", chart::backup);
        assertThat(selected).isSubsetOf(scenarios.keySet());

        node.prepare();
        var datastore = new StaticPod(node);
        datastore.migrate();
        for (var scenario : scenarios.entrySet()) {
            if (selected.isEmpty() || selected.contains(scenario.getKey())) {
                node.print("== " + scenario.getKey());
                scenario.getValue().check();
            }
        }
        datastore.rollBack();
    }
}
