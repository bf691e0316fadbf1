// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Process;
import org.kvorum.cli.command.Lines;

/**
 * The tools for pipes. Those of Gogo change the bytes that pass, so that a pipe into {@code put} would store others.
 */
final class TextTools {
    private TextTools() {}

    private interface Tool {
        void run(List<String> words, PrintStream out) throws IOException;
    }

    static void addTo(ShellSession session) {
        add(
                session,
                "echo",
                (words, out) -> out.write((String.join(" ", words) + "\n").getBytes(StandardCharsets.UTF_8)));
        add(session, "cat", TextTools::cat);
        add(session, "grep", TextTools::grep);
    }

    /** With Kvorum's scope, a command gets its words as they were typed. */
    private static void add(ShellSession session, String name, Tool tool) {
        session.put(ShellHelp.scoped(name), (Function) (gogo, arguments) -> {
            var words = new ArrayList<>(arguments.stream().map(String::valueOf).toList());
            if (words.equals(List.of("--help"))) {
                return ShellHelp.of(name);
            }
            var out = Process.Utils.current().out();
            tool.run(words, out);
            out.flush();
            return null;
        });
    }

    private static void cat(List<String> words, PrintStream out) throws IOException {
        if (words.size() != 1) {
            throw new ShellException(ShellHelp.misused("cat"));
        }
        var file = Path.of(words.get(0));
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            // A device or a named pipe may never end, and its read cannot be interrupted.
            throw new ShellException(file + " is not a regular file");
        }
        Files.copy(file, out);
    }

    private static void grep(List<String> words, PrintStream out) throws IOException {
        int flags = words.remove("-i") ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0;
        boolean inverted = words.remove("-v");
        boolean counts = words.remove("-c");
        var process = Process.Utils.current();
        if (words.size() != 1 || process.isTty(0)) {
            throw new ShellException(ShellHelp.misused("grep"));
        }
        var pattern = Pattern.compile(Pattern.quote(words.get(0)), flags);
        var in = new BufferedInputStream(process.in());
        long count = 0;
        for (var line = Lines.bytes(in, Integer.MAX_VALUE);
                line.length > 0;
                line = Lines.bytes(in, Integer.MAX_VALUE)) {
            if (pattern.matcher(new String(line, StandardCharsets.UTF_8)).find() != inverted) {
                count++;
                if (!counts) {
                    out.write(line);
                    out.flush();
                }
            }
        }
        if (counts) {
            out.println(count);
        }
    }
}
