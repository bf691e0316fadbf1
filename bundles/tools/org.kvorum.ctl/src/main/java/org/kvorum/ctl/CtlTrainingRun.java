// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a few commands against a server in this process, so that the JVM loads the classes for its class-data cache. */
final class CtlTrainingRun {
    private static final List<List<String>> LINES = List.of(
            List.of("put", "key", "value"),
            List.of("get", "key", "--prefix", "--limit=5"),
            List.of("get", "key", "-w", "json"),
            List.of("get", "key", "-w", "fields"),
            List.of("del", "key"),
            List.of("member", "list"),
            List.of("endpoint", "health"),
            List.of("endpoint", "status", "-w", "table"),
            List.of("lease", "grant", "60"),
            List.of("get", "--no-such-flag"));

    private CtlTrainingRun() {}

    static void run() throws IOException, GeneralSecurityException {
        try (var server = TrainingServer.plain()) {
            for (var words : LINES) {
                run(words, "--endpoints=" + server.endpoint());
            }
        }
        Path pem = Files.createTempFile("kvorumctl", ".pem");
        Path key = Files.createTempFile("kvorumctl", ".key");
        try (var server = TrainingServer.secure(pem, key)) {
            run(
                    List.of("get", "key", "--cacert=" + pem, "--cert=" + pem, "--key=" + key),
                    "--endpoints=" + server.endpoint());
        } finally {
            Files.delete(pem);
            Files.delete(key);
        }
    }

    /** The script discards the output. The user's variables stay out, because they may contradict the flags. */
    private static void run(List<String> words, String endpoints) throws IOException {
        var all = new ArrayList<>(words);
        all.add(endpoints);
        var variables = new HashMap<>(Map.copyOf(System.getenv()));
        variables.keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        var unused = CtlMain.run(all, CtlMain.standardStreams(), variables, new Exit());
    }
}
