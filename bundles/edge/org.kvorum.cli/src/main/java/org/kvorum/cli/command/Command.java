// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import java.util.List;
import java.util.Optional;
import org.kvorum.cli.flags.Flag;

/**
 * A command as users see it: one that runs, or a family of commands.
 *
 * @param manual its name and its help texts
 * @param flags its own flags, in the order in which help shows them
 * @param shared its own flags that its children take as well
 * @param verb runs it; empty for a family
 * @param children the commands of a family
 */
public record Command(Manual manual, List<Flag> flags, List<Flag> shared, Optional<Verb> verb, List<Command> children) {
    /** Copies the lists. */
    public Command {
        flags = List.copyOf(flags);
        shared = List.copyOf(shared);
        children = List.copyOf(children);
    }

    /** Returns a command that runs. */
    public static Command of(Manual manual, Verb verb, Flag... flags) {
        return new Command(manual, List.of(flags), List.of(), Optional.of(verb), List.of());
    }

    /** Returns a family of commands. */
    public static Command family(Manual manual, Command... children) {
        return new Command(manual, List.of(), List.of(), Optional.empty(), List.of(children));
    }

    /** Returns this command with flags that its children take as well. */
    public Command shared(Flag... more) {
        return new Command(manual, flags, List.of(more), verb, children);
    }

    /** Returns the name, one word. */
    public String name() {
        return manual.name();
    }
}
