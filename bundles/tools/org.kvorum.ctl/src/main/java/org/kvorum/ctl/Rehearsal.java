// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.kvorum.cli.Streams;

/**
 * Runs a few commands against a server in this process, so that the JVM loads the classes for its class-data archive.
 */
final class Rehearsal {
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

    private Rehearsal() {}

    static void run() throws IOException, GeneralSecurityException {
        try (var server = RehearsalServer.plain()) {
            LINES.forEach(words -> run(words, Map.of("ETCDCTL_ENDPOINTS", server.endpoint())));
        }
        Path pem = Files.createTempFile("kvorumctl", ".pem");
        Path key = Files.createTempFile("kvorumctl", ".key");
        try (var server = RehearsalServer.secure(pem, key)) {
            run(List.of("get", "key", "--endpoints=" + server.endpoint(), "--cacert=" + pem, "--cert=" + pem, "--key=" + key), Map.of());
        } finally {
            Files.delete(pem);
            Files.delete(key);
        }
    }

    private static void run(List<String> words, Map<String, String> variables) {
        var streams = new Streams(
                InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
        var unused = Main.run(words, streams, variables, new Exit());
    }
}
