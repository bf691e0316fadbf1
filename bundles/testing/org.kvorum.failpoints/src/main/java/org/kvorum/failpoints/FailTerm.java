// SPDX-License-Identifier: Apache-2.0
package org.kvorum.failpoints;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.GoDuration;

/**
 * The actions at a fail point, in the syntax of gofail: {@code sleep("200ms")}, {@code 2*panic},
 * {@code 40.0%return("disk failed")}, or several of them with {@code ->} between them. Thread-safe.
 */
final class FailTerm {
    private static final Pattern PART = Pattern.compile("(?:([0-9.]+)%|([0-9]+)\\*)?\\s*([a-z]+)\\s*(?:\\((.*)\\))?");

    /** The exit status of a Go program after a panic. */
    private static final int PANIC = 2;

    private final String text;
    private final List<Part> parts;

    /**
     * A part of the term.
     *
     * @param percent the probability
     * @param left how often it may still happen
     * @param value the text in parentheses, without quotation marks
     */
    private record Part(double percent, AtomicLong left, String action, String value) {
        boolean happens() {
            return ThreadLocalRandom.current().nextDouble(100) < percent
                    && 0 < left.getAndUpdate(count -> Math.max(0, count - 1));
        }
    }

    private FailTerm(String text, List<Part> parts) {
        this.text = text;
        this.parts = parts;
    }

    static FailTerm parse(String text) {
        var parts = new ArrayList<Part>();
        for (var part : text.split("->", -1)) {
            var match = PART.matcher(part.strip());
            if (!match.matches()) {
                throw new IllegalArgumentException(
                        "\"" + part.strip() + "\" is not a term such as sleep(\"200ms\") or 2*panic");
            }
            var percent = match.group(1);
            var count = match.group(2);
            var value = match.group(4);
            parts.add(new Part(
                    percent == null ? 100 : Double.parseDouble(percent),
                    new AtomicLong(count == null ? Long.MAX_VALUE : Long.parseLong(count)),
                    checked(match.group(3), value),
                    value == null ? "" : unquoted(value.strip())));
        }
        return new FailTerm(text, List.copyOf(parts));
    }

    private static String checked(String action, @Nullable String value) {
        switch (action) {
            case "off", "return", "panic", "print", "break" -> {}
            case "sleep" -> pause(value == null ? "" : unquoted(value.strip()));
            default ->
                throw new IllegalArgumentException(
                        "\"" + action + "\" is not an action: off, return, sleep, panic, print or break");
        }
        return action;
    }

    private static String unquoted(String value) {
        return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
                ? value.substring(1, value.length() - 1)
                : value;
    }

    private static Duration pause(String value) {
        return value.matches("[0-9]+") ? Duration.ofMillis(Long.parseLong(value)) : GoDuration.parse(value);
    }

    String text() {
        return text;
    }

    /** Executes the first part that happens now. Returns the value of {@code return}, otherwise {@code null}. */
    @Nullable
    String act() {
        for (var part : parts) {
            if (part.happens()) {
                return act(part);
            }
        }
        return null;
    }

    private static @Nullable String act(Part part) {
        switch (part.action()) {
            case "sleep" -> {
                try {
                    Thread.sleep(pause(part.value()).toMillis());
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            // without any clean-up, as in a crash
            case "panic" -> Runtime.getRuntime().halt(PANIC);
            case "return" -> {
                return part.value();
            }
            default -> {}
        }
        return null;
    }
}
