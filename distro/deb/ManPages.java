// SPDX-License-Identifier: Apache-2.0
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.cli.CommandHost;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.config.HelpText;
import org.kvorum.utl.UtlCommands;

/** Writes the man pages and the bash completions of the Debian package, from the help. The argument is usr/share. */
final class ManPages {
    private static Path share;

    public static void main(String[] args) throws IOException {
        share = Path.of(args[0]);
        var help = HelpText.usage() + HelpText.flags();
        page("kvorum", "a key-value store that is compatible with etcd", roff(help, ".SH"));
        var flags = help.lines()
                .filter(line -> line.matches("  --\\S+ '.*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .collect(Collectors.joining(" "));
        completion("kvorum", "complete -o default -W 'create-caches gateway grpc-proxy --help " + flags + "' kvorum\n");
        tool("kvorumctl", "the command-line client of Kvorum and etcd", Commands.ofExecutable("kvorumctl"));
        tool("kvorumutl", "restore backups and maintain stopped members of Kvorum and etcd", UtlCommands.commands());
    }

    private static void tool(String name, String summary, Commands commands) throws IOException {
        var page = new StringBuilder(".SH DESCRIPTION\n").append(roff(output(commands, List.of("--help")), ".SH"));
        if (commands.candidates(List.of("")).contains("options")) {
            page.append(".SH GLOBAL FLAGS\n").append(roff(output(commands, List.of("options")), ".SS"));
        }
        subcommands(page, name, commands, List.of());
        page(name, summary, page.toString());
        completion(name, output(commands, List.of("completion", "bash")));
    }

    private static void subcommands(StringBuilder page, String name, Commands commands, List<String> path) {
        for (var child : commands.candidates(with(path, ""))) {
            var words = with(path, child);
            page.append(".SH " + escape(name + " " + String.join(" ", words)) + "\n");
            page.append(roff(output(commands, with(words, "--help")), ".SS"));
            subcommands(page, name, commands, words);
        }
    }

    private static List<String> with(List<String> words, String last) {
        var all = new ArrayList<>(words);
        all.add(last);
        return all;
    }

    private static String output(Commands commands, List<String> words) {
        var output = new ByteArrayOutputStream();
        var streams = new StandardStreams(InputStream.nullInputStream(), output, System.err);
        var host = new CommandHost() {
            @Override
            public Instant now() {
                return Instant.EPOCH;
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        };
        // these commands open no connection
        if (commands.run(words, new Execution(null, streams, host, new Stop())) != 0) {
            throw new IllegalStateException("failed to run " + words);
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    /** Converts a help text: a title ends with a colon, and a line with four spaces explains the one before it. */
    private static String roff(String help, String heading) {
        var text = new StringBuilder();
        var lines = help.lines().filter(line -> !line.startsWith("Run '")).toList();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (line.isEmpty()) {
                text.append(".PP\n");
            } else if (line.matches("[A-Z][^.]*:")
                    && (i == 0 || lines.get(i - 1).isEmpty())) {
                text.append(heading + " " + escape(line.substring(0, line.length() - 1)) + "\n");
            } else if (line.matches("  \\S.*")
                    && i + 1 < lines.size()
                    && lines.get(i + 1).matches("    [^ -].*")) {
                text.append(".TP\n\\fB" + escape(line.strip()) + "\\fR\n"
                        + escape(lines.get(++i).strip()) + "\n");
            } else if (line.startsWith(" ")) {
                text.append(".nf\n" + escape(line.substring(2)) + "\n.fi\n");
            } else {
                text.append(escape(line) + "\n");
            }
        }
        return text.toString().replace(".fi\n.nf\n", "").replace(".PP\n.S", ".S");
    }

    private static String escape(String text) {
        return text.codePoints()
                .mapToObj(c -> switch (c) {
                    case '\\' -> "\\e";
                    case '-' -> "\\-";
                    case '\'' -> "\\(aq";
                    case '"' -> "\\(dq";
                    default -> c < 128 ? Character.toString(c) : String.format(Locale.ROOT, "\\[u%04X]", c);
                })
                .collect(Collectors.joining("", text.startsWith(".") ? "\\&" : "", ""));
    }

    private static void page(String name, String summary, String body) throws IOException {
        var page = ".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" \"Kvorum " + KvorumBuild.CURRENT.version()
                + "\"\n.nh\n.ad l\n.SH NAME\n" + name + " \\- " + summary + "\n" + body
                + ".SH SEE ALSO\nkvorum(1), kvorumctl(1), kvorumutl(1), /usr/share/doc/kvorum/README.md\n";
        var directory = Files.createDirectories(share.resolve("man/man1"));
        try (var file = new GZIPOutputStream(Files.newOutputStream(directory.resolve(name + ".1.gz")))) {
            file.write(page.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static void completion(String name, String script) throws IOException {
        Files.writeString(
                Files.createDirectories(share.resolve("bash-completion/completions"))
                        .resolve(name),
                script);
    }
}
