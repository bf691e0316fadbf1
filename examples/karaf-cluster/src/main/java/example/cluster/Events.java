// SPDX-License-Identifier: Apache-2.0
package example.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;

/** All containers append to one file, so that it shows the order of their events. */
final class Events {
    /** The directory that contains the three containers. */
    static final Path DIRECTORY = Path.of(System.getProperty("karaf.base")).getParent();

    private Events() {}

    static void add(String text) {
        var line = "%1$tT.%1$tL %2$s %3$s%n".formatted(LocalTime.now(), System.getProperty("karaf.name"), text);
        try {
            Files.writeString(DIRECTORY.resolve("events.log"), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
