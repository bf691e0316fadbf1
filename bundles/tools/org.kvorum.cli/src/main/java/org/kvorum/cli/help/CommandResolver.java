// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;

/**
 * Finds the command that a command line names. Flags may stand before the name, and the name may be abbreviated while
 * it is unambiguous.
 *
 * @param path the command with its parents, outermost first; empty if no word names a command
 * @param rest the other words
 */
public record CommandResolver(List<Subcommand> path, List<String> rest) {
    public CommandResolver {
        path = List.copyOf(path);
        rest = List.copyOf(rest);
    }

    /** Returns the longest path of commands that the words name. */
    public static CommandResolver of(CommandTree tree, List<String> words, List<Flag> global) {
        List<Subcommand> path = new ArrayList<>();
        List<Flag> flags = new ArrayList<>(global);
        List<String> rest = new ArrayList<>(words);
        for (int at = naming(rest, flags); at >= 0; at = naming(rest, flags)) {
            Optional<Subcommand> next =
                    path.isEmpty() ? first(tree, rest.get(at)) : below(path.getLast(), rest.get(at));
            if (next.isEmpty()) {
                break;
            }
            path.add(next.get());
            flags.addAll(next.get().shared());
            rest.remove(at);
        }
        return new CommandResolver(path, rest);
    }

    /** Returns the names of the path and the next word that could name a command, with spaces between them. */
    public String wanted(List<Flag> global) {
        int at = naming(rest, global);
        return Stream.concat(path.stream().map(Subcommand::name), at < 0 ? Stream.of() : Stream.of(rest.get(at)))
                .collect(Collectors.joining(" "));
    }

    private static Optional<Subcommand> first(CommandTree tree, String word) {
        return only(word, tree.names()).flatMap(tree::named);
    }

    private static Optional<Subcommand> below(Subcommand family, String word) {
        return only(word, family.children().stream().map(Subcommand::name).toList())
                .flatMap(name -> family.children().stream()
                        .filter(child -> child.name().equals(name))
                        .findFirst());
    }

    /** Returns the name that equals the word, or else the only name that begins with it. */
    private static Optional<String> only(String word, List<String> names) {
        if (names.contains(word)) {
            return Optional.of(word);
        }
        List<String> beginning =
                names.stream().filter(name -> name.startsWith(word)).toList();
        return beginning.size() == 1 ? Optional.of(beginning.get(0)) : Optional.empty();
    }

    /** Returns the index of the first word that is neither a flag nor the value of a flag; -1 if there is none. */
    static int naming(List<String> words, List<Flag> flags) {
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.equals("--")) {
                return -1;
            }
            if (word.startsWith("-")) {
                i += takesNext(word, flags) ? 1 : 0;
            } else if (!word.isEmpty()) {
                return i;
            }
        }
        return -1;
    }

    /** Returns whether the next word is the value of this flag. An unknown flag is assumed to take one. */
    private static boolean takesNext(String word, List<Flag> flags) {
        if (word.startsWith("--")) {
            return !word.contains("=") && flags.stream().noneMatch(flag -> isSwitch(flag, word.substring(2)));
        }
        return word.length() == 2
                && flags.stream()
                        .noneMatch(flag -> flag.kind() == Kind.SWITCH
                                && flag.letter()
                                        .filter(c -> c == word.charAt(1))
                                        .isPresent());
    }

    private static boolean isSwitch(Flag flag, String name) {
        return flag.name().equals(name) && flag.kind() == Kind.SWITCH;
    }
}
