// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;

/** {@code completion}: a script for shells. */
record CompletionCommand(CommandTree commands) implements CommandHandler {
    /**
     * The arguments are the executable, the pattern of all commands, and their cases. Without a match, files follow.
     */
    @SuppressWarnings("InlineFormatString") // too long for its call
    private static final String SCRIPT = """
            _complete_%1$s() {
                local named='' commands='' flags='' valued='' found='' i
                local typed=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}
                for ((i = 1; i < COMP_CWORD; i++)); do
                    case "$named ${COMP_WORDS[i]}" in
                    %2$s) named="$named ${COMP_WORDS[i]}" ;;
                    esac
                done
                case $named in
            %3$s    esac
                case " $valued " in
                *" $before "*)
                    case $before in
                    -w | --write-out) found='fields json protobuf simple table' ;;
                    --consistency) found='l s' ;;
                    --order) found='ASCEND DESCEND' ;;
                    --sort-by) found='CREATE KEY MODIFY VALUE VERSION' ;;
                    esac ;;
                *) [[ $typed == -* ]] && found=$flags || found=$commands ;;
                esac
                COMPREPLY=($(compgen -W "$found" -- "$typed"))
            }
            complete -F _complete_%1$s -o default %1$s
            """;

    static Subcommand command(CommandTree commands) {
        return Subcommand.of(
                Manual.of("completion", "bash|zsh", "Print a shell completion script")
                        .details("""
                                Put the first example into ~/.bashrc. For zsh, put this before it into ~/.zshrc:
                                autoload -U compinit bashcompinit; compinit; bashcompinit
                                """)
                        .examples("""
                                eval "$(kvorumctl completion bash)"
                                kvorumctl completion bash > kvorumctl.bash
                                """),
                new CompletionCommand(commands));
    }

    @Override
    public int run(Invocation call) {
        List<String> arguments = call.arguments();
        if (!arguments.equals(List.of("bash")) && !arguments.equals(List.of("zsh"))) {
            throw new CommandFailure(CommandFailure.ERROR, "specify one shell: bash or zsh");
        }
        var cases = new LinkedHashMap<String, String>();
        var all = commands.sections().stream().flatMap(section -> commands.of(section).stream());
        add(cases, "", all.toList(), call.inherited(), List.of());
        var named = String.join("|", cases.keySet());
        call.output()
                .text(String.format(Locale.ROOT, SCRIPT, call.executable(), named, String.join("", cases.values())))
                .flush();
        return 0;
    }

    /** Adds the case of a command, by its quoted path, and the cases of its children. */
    private static void add(
            Map<String, String> cases, String path, List<Subcommand> children, List<Flag> inherited, List<Flag> own) {
        var flags = Stream.concat(inherited.stream(), own.stream()).toList();
        var names = children.stream().map(Subcommand::name).collect(Collectors.joining(" "));
        var valued = flags.stream().filter(flag -> flag.kind() != Kind.SWITCH).toList();
        cases.put(
                "'" + path + "'",
                "    '" + path + "') commands='" + names + "' flags='" + names(flags) + "' valued='" + names(valued)
                        + "' ;;\n");
        for (var child : children) {
            var shared =
                    Stream.concat(inherited.stream(), child.shared().stream()).toList();
            add(cases, path + " " + child.name(), child.children(), shared, child.flags());
        }
    }

    private static String names(List<Flag> flags) {
        return flags.stream().map(flag -> flag.names().replace(",", "")).collect(Collectors.joining(" "));
    }
}
