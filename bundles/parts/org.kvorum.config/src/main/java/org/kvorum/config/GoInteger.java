// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses integers in Go's syntax: {@code 0x1F}, {@code 0b11}, {@code 0o17} and {@code 017} select a base, and
 * {@code 1_000} has a separator.
 */
final class GoInteger {
    private static final Pattern FORM = Pattern.compile("(?<sign>[+-]?)(?:0[xX](?<hex>(?:_?[0-9a-fA-F])+)"
            + "|0[bB](?<binary>(?:_?[01])+)"
            + "|0[oO]?(?<octal>(?:_?[0-7])+)"
            + "|(?<decimal>0|[1-9](?:_?[0-9])*))");

    private GoInteger() {}

    /** Parses a number of any size; empty if the text is invalid. */
    static Optional<BigInteger> parse(String text) {
        var form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        var number = digits(form.group("hex"), 16)
                .or(() -> digits(form.group("binary"), 2))
                .or(() -> digits(form.group("octal"), 8))
                .or(() -> digits(form.group("decimal"), 10));
        return form.group("sign").equals("-") ? number.map(BigInteger::negate) : number;
    }

    private static Optional<BigInteger> digits(@Nullable String digits, int base) {
        return Optional.ofNullable(digits).map(found -> new BigInteger(found.replace("_", ""), base));
    }
}
