// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoNumber;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.GoSyntaxException;
import org.kvorum.cli.text.GoUnquote;
import org.kvorum.cli.text.Utf8;
import org.kvorum.proto.etcdserverpb.Compare;

/** Parses a condition of a transaction: {@code mod("key") > "0"}. */
final class Comparison {
    private static final String SYNTAX = "expected a condition such as value(\"key\") = \"text\"";

    private final String line;
    private final String target;
    private final String rest;
    private String key = "";
    private String operator = "";
    private String value = "";

    private Comparison(String line, String target, String rest) {
        this.line = line;
        this.target = target;
        this.rest = rest;
    }

    static Compare parse(String line) {
        int bracket = line.indexOf('(');
        if (bracket < 0) {
            throw invalid(line, SYNTAX);
        }
        var comparison = new Comparison(line, line.substring(0, bracket), line.substring(bracket + 1));
        if (!comparison.scan()) {
            throw invalid(line, SYNTAX);
        }
        return comparison.compare();
    }

    /** Parses {@code "key") op "value"}; returns false if a part is missing. */
    private boolean scan() {
        try {
            int at = skipSpaces(0);
            int end = quotedEnd(at);
            if (end < 0) {
                return false;
            }
            key = GoUnquote.unquote(rest.substring(at, end));
            if (end >= rest.length() || rest.charAt(end) != ')') {
                return false;
            }
            at = skipSpaces(end + 1);
            if (at == end + 1) {
                return false;
            }
            end = at;
            while (end < rest.length() && !Character.isWhitespace(rest.charAt(end))) {
                end++;
            }
            operator = rest.substring(at, end);
            at = skipSpaces(end);
            end = quotedEnd(at);
            if (end < 0) {
                return false;
            }
            value = GoUnquote.unquote(rest.substring(at, end));
            return true;
        } catch (GoSyntaxException wrong) {
            return false;
        }
    }

    private int skipSpaces(int from) {
        int at = from;
        while (at < rest.length() && Character.isWhitespace(rest.charAt(at))) {
            at++;
        }
        return at;
    }

    private int quotedEnd(int at) {
        boolean quoted = at < rest.length() && (rest.charAt(at) == '"' || rest.charAt(at) == '`');
        return quoted ? GoUnquote.end(rest, at) : -1;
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
            return GoNumber.parseInt(value, base);
        } catch (GoSyntaxException wrong) {
            throw invalid(line, GoQuote.quote(value) + " is not a number");
        }
    }

    private static CommandFailure invalid(String line, String reason) {
        return new CommandFailure(CommandFailure.INVALID_INPUT, "invalid condition: " + line + " (" + reason + ")");
    }
}
