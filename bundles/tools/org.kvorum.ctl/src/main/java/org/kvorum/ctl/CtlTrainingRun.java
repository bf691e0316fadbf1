// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a few commands against a temporary member, so that the JVM loads the classes for its AOT cache. */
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
            List.of("lease", "grant", "60"));

    private CtlTrainingRun() {}

    /**
     * Runs the commands without TLS.
     *
     * @throws IOException if a command fails, because the cache would be incomplete
     */
    static void run(String plainUrl) throws IOException {
        for (var words : LINES) {
            run(words, plainUrl, true);
        }
        run(List.of("get", "--no-such-flag"), plainUrl, false);
    }

    /** The certificate is also the CA. */
    static void runWithTls(String secureUrl, String certificate, String key) throws IOException {
        run(List.of("get", "key", "--cacert=" + certificate, "--cert=" + certificate, "--key=" + key), secureUrl, true);
    }

    /** The script discards the output. The user's variables stay out, because they may contradict the flags. */
    private static void run(List<String> words, String url, boolean valid) throws IOException {
        var variables = new HashMap<>(Map.copyOf(System.getenv()));
        variables.keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        variables.put("ETCDCTL_ENDPOINTS", url);
        if (CtlMain.run(words, CtlMain.standardStreams(), variables, new Exit()) != 0 && valid) {
            throw new IOException("the training run failed at " + words);
        }
    }
}
