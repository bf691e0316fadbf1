// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.cli.text.Utf8;

/**
 * Reads the arguments of the process with all their bytes. Those that the JVM passes to {@code main} lack the bytes
 * that are not valid UTF-8.
 */
public final class RawArguments {
    private static final char REPLACEMENT = '\ufffd';

    private RawArguments() {}

    /** Returns bytes as a string that commands convert back to the same bytes, even if they are not valid UTF-8. */
    public static String text(byte[] bytes) {
        return Utf8.text(ByteString.copyFrom(bytes));
    }

    /** Returns whether the JVM may have replaced bytes of the arguments. */
    public static boolean areIncomplete(List<String> words) {
        return words.stream().anyMatch(word -> word.indexOf(REPLACEMENT) >= 0);
    }

    /**
     * Returns the last arguments of a command line.
     *
     * @param line the command line as in {@code /proc/self/cmdline}: a zero byte ends each argument
     */
    public static List<String> last(int count, byte[] line) {
        List<String> words = new ArrayList<>();
        int from = 0;
        for (int at = 0; at < line.length; at++) {
            if (line[at] == 0) {
                words.add(Utf8.text(ByteString.copyFrom(line, from, at - from)));
                from = at + 1;
            }
        }
        return List.copyOf(words.subList(Math.max(0, words.size() - count), words.size()));
    }
}
