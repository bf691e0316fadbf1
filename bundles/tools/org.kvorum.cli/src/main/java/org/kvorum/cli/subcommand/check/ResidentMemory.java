// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.check;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import org.kvorum.cli.command.Invocation;

/** Reads from the metrics of a member how much memory it uses. */
final class ResidentMemory {
    static final String NAME = "process_resident_memory_bytes";

    private ResidentMemory() {}

    /** Returns the number of bytes; prints the reason if there is none. */
    static OptionalDouble of(Invocation call, String endpoint) {
        try {
            Optional<String> line = call.client()
                    .page(endpoint, "/metrics")
                    .body()
                    .lines()
                    .filter(text -> text.startsWith(NAME + " "))
                    .findFirst();
            if (line.isPresent()) {
                return OptionalDouble.of(
                        Double.parseDouble(line.get().substring(NAME.length()).strip()));
            }
            call.output().line("could not find: " + NAME);
        } catch (IOException failure) {
            call.output().line("fetch error: " + failure.getMessage());
        } catch (NumberFormatException wrong) {
            call.output().line("parse error: " + wrong.getMessage());
        }
        return OptionalDouble.empty();
    }
}
