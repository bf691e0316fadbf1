// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import java.util.regex.Pattern;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.GoUnquote;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.Compare;

/** Parses a condition of a transaction: {@code mod("key") > "0"}. */
final class Comparison {
    private static final String SYNTAX = "expected a condition such as value(\"key\") = \"text\"";

    private static final String QUOTED = "(\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*+`)";

    /** Target, key, operator and value. As in etcdctl, the text after the value is ignored. */
    private static final Pattern FORM = Pattern.compile(
            "([^(]*+)\\(\\p{javaWhitespace}*+" + QUOTED + "\\)\\p{javaWhitespace}++(\\P{javaWhitespace}++)"
                    + "\\p{javaWhitespace}*+" + QUOTED,
            Pattern.DOTALL);

    private final String line;
    private final String target;
    private final String key;
    private final String operator;
    private final String value;

    private Comparison(String line) {
        var form = FORM.matcher(line);
        if (!form.lookingAt()) {
            throw invalid(line, SYNTAX);
        }
        this.line = line;
        this.target = form.group(1);
        this.operator = form.group(3);
        try {
            this.key = GoUnquote.unquote(form.group(2));
            this.value = GoUnquote.unquote(form.group(4));
        } catch (IllegalArgumentException wrong) {
            throw invalid(line, SYNTAX);
        }
    }

    static Compare parse(String line) {
        return new Comparison(line).compare();
    }

    private Compare compare() {
        var compare = Compare.newBuilder().setKey(Utf8.bytes(key));
        switch (target) {
            case "ver", "version" ->
                compare.setTarget(Compare.CompareTarget.VERSION).setVersion(number(10));
            case "c", "create" ->
                compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(number(10));
            case "m", "mod" -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(number(10));
            case "val", "value" ->
                compare.setTarget(Compare.CompareTarget.VALUE).setValue(Utf8.bytes(value));
            case "lease" -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(number(16));
            default -> throw invalid(line, "compare value, version, create, mod or lease, not " + target);
        }
        return compare.setResult(result()).build();
    }

    private Compare.CompareResult result() {
        return switch (operator) {
            case "=" -> Compare.CompareResult.EQUAL;
            case "!=" -> Compare.CompareResult.NOT_EQUAL;
            case ">" -> Compare.CompareResult.GREATER;
            case "<" -> Compare.CompareResult.LESS;
            default -> throw invalid(line, "the operators are =, !=, < and >");
        };
    }

    private long number(int base) {
        try {
            return Long.parseLong(value, base);
        } catch (IllegalArgumentException wrong) {
            throw invalid(line, GoQuote.quote(value) + " is not a number");
        }
    }

    private static CommandFailure invalid(String line, String reason) {
        return new CommandFailure(CommandFailure.INVALID_INPUT, "invalid condition: " + line + " (" + reason + ")");
    }
}
