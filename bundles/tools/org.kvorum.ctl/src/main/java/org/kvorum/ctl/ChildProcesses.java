// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.ProcessRunner;
import org.kvorum.cli.text.Utf8;

/** Runs the commands of {@code lock} and {@code watch}, with the environment and the arguments of the caller. */
final class ChildProcesses implements ProcessRunner {
    private @Nullable Map<String, String> ofCaller;

    @Override
    public int run(List<String> words, Map<String, String> variables) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(withAllBytes(words))
                .redirectInput(ProcessBuilder.Redirect.from(ProcessBuilder.Redirect.DISCARD.file()))
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        var wanted = ofCaller();
        var environment = builder.environment();
        // Only the differences, because an inherited value keeps the bytes that are not UTF-8.
        environment.keySet().removeIf(name -> !wanted.containsKey(name));
        wanted.forEach((name, value) -> {
            if (!value.equals(environment.get(name))) {
                environment.put(name, value);
            }
        });
        environment.putAll(variables);
        return builder.start().waitFor();
    }

    /** Reads what the start script has saved. Without that script, nothing has changed the environment. */
    private synchronized Map<String, String> ofCaller() throws IOException {
        if (ofCaller == null) {
            var saved = new HashMap<String, String>();
            var file = System.getProperty("kvorumctl.environment");
            if (file != null) {
                try (var in = Base64.getMimeDecoder().wrap(new FileInputStream(file))) {
                    for (var entry : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\0", -1)) {
                        int sign = entry.indexOf('=');
                        if (sign > 0) {
                            saved.put(entry.substring(0, sign), entry.substring(sign + 1));
                        }
                    }
                }
            }
            ofCaller = saved.isEmpty() ? System.getenv() : saved;
        }
        return ofCaller;
    }

    /** Java can pass only valid UTF-8, so a shell creates other bytes from escapes. */
    private static List<String> withAllBytes(List<String> words) {
        if (words.stream().allMatch(word -> Utf8.bytes(word).isValidUtf8())) {
            return words;
        }
        var script = new StringBuilder();
        for (var word : words) {
            // The dot protects line feeds at the end.
            script.append("_word=$(printf '");
            Utf8.bytes(word).forEach(each -> script.append("\\%03o".formatted(each & 0xff)));
            script.append(".'); set -- \"$@\" \"${_word%.}\"; ");
        }
        return List.of("/bin/sh", "-c", script + "exec \"$@\"");
    }
}
