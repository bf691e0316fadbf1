// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A part of a source file that is generated from the build, but checked in so that changes are visible in reviews.
 *
 * <p>{@code -Dkvorum.rewrite} replaces it by the current result; check the difference before you commit it.
 *
 * @param begin the text before the part
 * @param end the text after it
 */
record Listing(Path file, String begin, String end) {
    void isNow(String expected) {
        try {
            String text = Files.readString(file);
            int from = text.indexOf(begin) + begin.length();
            int to = text.indexOf(end, from);
            assertThat(text).as("%s", file).contains(begin, end);
            if (Boolean.getBoolean("kvorum.rewrite") || "".equals(System.getProperty("kvorum.rewrite"))) {
                Files.writeString(file, text.substring(0, from) + expected + text.substring(to));
            } else {
                assertThat(text.substring(from, to))
                        .as("%s; to accept the new one, run ./mvnw -pl itests/published verify -Dkvorum.rewrite", file)
                        .isEqualTo(expected);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
