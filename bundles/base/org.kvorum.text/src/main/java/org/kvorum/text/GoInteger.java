// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses integers in Go's syntax: {@code 0x1F}, {@code 0b11}, {@code 0o17} and {@code 017} select a base, and
 * {@code 1_000} has a separator.
 */
public final class GoInteger {
    private static final Pattern FORM = Pattern.compile("[+-]?(?:0[xX]((?:_?[0-9a-fA-F])+)"
            + "|0[bB]((?:_?[01])+)"
            + "|0[oO]?((?:_?[0-7])+)"
            + "|(0|[1-9](?:_?[0-9])*))");

    /** The base of each group of the pattern. */
    private static final int[] BASES = {16, 2, 8, 10};

    private GoInteger() {}

    /** Parses a number of any size; empty if the text is invalid. */
    public static Optional<BigInteger> parse(String text) {
        var form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        int group = 1;
        while (form.group(group) == null) {
            group++;
        }
        var number = new BigInteger(form.group(group).replace("_", ""), BASES[group - 1]);
        return Optional.of(text.startsWith("-") ? number.negate() : number);
    }

    /**
     * Parses an {@code int64}.
     *
     * @throws IllegalArgumentException if it is invalid or out of range; the message is the one of Go's flags
     */
    public static long signed(String text) {
        return within(text, Long.SIZE - 1, true);
    }

    /** Parses an unsigned number of up to 64 bits, and returns these bits. Fails like {@link #signed}. */
    public static long unsigned(String text, int bits) {
        return within(text, bits, false);
    }

    private static long within(String text, int bits, boolean signed) {
        // For unsigned numbers, Go accepts no sign, not even a plus.
        var number = parse(text)
                .filter(_ -> signed || Character.isDigit(text.charAt(0)))
                .orElseThrow(() -> new IllegalArgumentException("parse error"));
        if (number.bitLength() > bits) {
            throw new IllegalArgumentException("value out of range");
        }
        return number.longValue();
    }
}
