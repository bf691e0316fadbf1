// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Generates the forms in which editors save a text file, and checks that none is misread. */
public final class SavedTexts {
    private static final List<UnaryOperator<String>> HABITS = List.of(
            text -> text.replace("\n", " \n"),
            text -> "\n" + text,
            text -> text + "\n \n",
            String::stripTrailing,
            text -> text.replace("\n", "\r\n"),
            text -> "\uFEFF" + text);

    private SavedTexts() {}

    /** Reads the content of a file. An exception is the message for the user. */
    @FunctionalInterface
    public interface Reader {
        /** Returns a value whose {@code equals} compares the meaning. */
        Object read(byte[] content) throws Exception;
    }

    /** Checks that each form has the result of the clean text, or a message with the file's name and a line. */
    public static void check(String file, String clean, Reader reader) throws Exception {
        var expected = reader.read(clean.getBytes(StandardCharsets.UTF_8));
        long seed = Long.getLong("kvorum.seed", 1);
        var random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            var text = clean;
            for (var habit : HABITS) {
                text = random.nextInt(3) == 0 ? habit.apply(text) : text;
            }
            var unmarked = text.replace("\uFEFF", "");
            int encoding = random.nextInt(6);
            var content = switch (encoding) {
                case 0 -> unmarked.getBytes(StandardCharsets.ISO_8859_1);
                case 1 -> ("\uFEFF" + unmarked).getBytes(StandardCharsets.UTF_16LE);
                case 2 -> unmarked.getBytes(StandardCharsets.UTF_16);
                default -> text.getBytes(StandardCharsets.UTF_8);
            };
            var what = "seed " + seed + ", encoding " + encoding + ": " + text.replace("\uFEFF", "<BOM>");
            try {
                assertEquals(expected, reader.read(content), what);
            } catch (Exception refusal) {
                var message = String.valueOf(refusal.getMessage());
                assertTrue(message.contains(file) && message.matches("(?s).*\\bline \\d.*"), message + "; " + what);
            }
        }
    }
}
