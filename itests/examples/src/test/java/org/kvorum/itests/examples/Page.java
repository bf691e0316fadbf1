// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The blocks of code in one language on a page of docs/extend. */
record Page(List<String> blocks) {
    static Page of(String name, String language) throws IOException {
        var text =
                Files.readString(Checkout.setting("root").resolve("docs/extend").resolve(name));
        return new Page(Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .toList());
    }

    /** Returns the only block that contains a text. */
    String with(String text) {
        var found = blocks.stream().filter(block -> block.contains(text)).toList();
        assertThat(found).as("blocks with %s", text).hasSize(1);
        return found.get(0);
    }
}
