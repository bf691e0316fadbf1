// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.karaf;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The section about Karaf in docs/extend/osgi.md, with the version of this build and with free ports. */
final class Page {
    /** The system properties that both JVMs need; {@code port.N} replaces the port N. */
    static final List<String> PORTS = List.of("port.2379", "port.2380", "port.22379", "port.22380");

    private Page() {}

    /** Returns the blocks of code in a language. */
    static List<String> blocks(String language) {
        var text = text().replaceAll("(?<=kvorum-features/)[^/]+", System.getProperty("kvorum.version"));
        return blocks(
                language,
                Pattern.compile("(?<=localhost:)\\d+")
                        .matcher(text)
                        .replaceAll(port -> System.getProperty("port." + port.group())));
    }

    private static List<String> blocks(String language, String text) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the commands that prepare Karaf for Java 25. */
    static String preparation() {
        return blocks("shell", text()).getFirst();
    }

    private static String text() {
        try {
            return Files.readString(Path.of(System.getProperty("root"), "docs/extend/osgi.md"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
