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
 * @param subcommand runs it; empty for a family
 * @param children the commands of a family
 */
public record Subcommand(
        Manual manual,
        List<Flag> flags,
        List<Flag> shared,
        Optional<CommandHandler> subcommand,
        List<Subcommand> children) {
    /** Copies the lists. */
    public Subcommand {
        flags = List.copyOf(flags);
        shared = List.copyOf(shared);
        children = List.copyOf(children);
    }

    /** Returns a command that runs. */
    public static Subcommand of(Manual manual, CommandHandler subcommand, Flag... flags) {
        return new Subcommand(manual, List.of(flags), List.of(), Optional.of(subcommand), List.of());
    }

    /** Returns a family of commands. */
    public static Subcommand family(Manual manual, Subcommand... children) {
        return new Subcommand(manual, List.of(), List.of(), Optional.empty(), List.of(children));
    }

    /** Returns this command with flags that its children take as well. */
    public Subcommand shared(Flag... more) {
        return new Subcommand(manual, flags, List.of(more), subcommand, children);
    }

    /** Returns the name, one word. */
    public String name() {
        return manual.name();
    }
}
