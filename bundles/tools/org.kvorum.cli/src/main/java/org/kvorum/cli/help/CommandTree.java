// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.kvorum.cli.command.Subcommand;

/**
 * The commands of an executable, and its help texts. Immutable. Every executable may list {@code help} and
 * {@code completion}, which are created here.
 *
 * @param about the first line of its help
 * @param examples for the executable as a whole
 * @param sections the names of its commands, as its help lists them
 * @param factory creates a command from its name. It is called on demand, so that a run loads the classes of one
 * @param elsewhere for a command that another executable has, such as {@code snapshot restore}, the name of that
 *     executable
 */
public record CommandTree(
        String about,
        List<String> examples,
        List<Section> sections,
        Function<String, Subcommand> factory,
        Map<String, String> elsewhere) {
    public CommandTree {
        examples = List.copyOf(examples);
        sections = List.copyOf(sections);
        elsewhere = Map.copyOf(elsewhere);
    }

    /** Commands of the first level under one title. */
    public record Section(String title, List<String> names) {
        public Section {
            names = List.copyOf(names);
        }

        static Section of(String title, String names) {
            return new Section(title, List.of(names.split(" ", -1)));
        }
    }

    /** Returns the names of the commands of the first level, sorted. */
    public List<String> names() {
        var names = new ArrayList<String>();
        for (var section : sections) {
            names.addAll(section.names());
        }
        Collections.sort(names);
        return names;
    }

    /** Returns the command of the name. */
    public Optional<Subcommand> named(String name) {
        return names().contains(name) ? Optional.of(make(name)) : Optional.empty();
    }

    /** Returns the commands of a section. */
    List<Subcommand> of(Section section) {
        return section.names().stream().map(this::make).toList();
    }

    private Subcommand make(String name) {
        return switch (name) {
            case "completion" -> CompletionCommand.command(this);
            case "help" -> HelpCommand.command(this);
            default -> factory.apply(name);
        };
    }
}
