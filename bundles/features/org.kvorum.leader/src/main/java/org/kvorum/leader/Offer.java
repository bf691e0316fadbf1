// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one framework publishes about itself in an election.
 *
 * @param eligible whether it would campaign if it were alone
 * @param listens whether a bundle without singletons, such as one with a service tracker, listens for the condition
 * @param runnable the components that it can run, as far as it knows
 * @param unrunnable the indirect singletons that it cannot run; the others are not in {@code runnable}
 * @param running those that it runs
 */
record Offer(
        String candidate,
        boolean eligible,
        boolean leads,
        boolean listens,
        Set<String> runnable,
        Set<String> unrunnable,
        Set<String> running) {
    /** Only the frameworks with the highest rank campaign. */
    long rank() {
        return eligible ? 2L * (runnable.size() - unrunnable.size()) + (listens ? 1 : 0) : Integer.MIN_VALUE;
    }

    /** Returns lines of the form {@code name=value}. */
    String encode() {
        var lines = new ArrayList<>(
                List.of("candidate=" + candidate, "eligible=" + eligible, "leads=" + leads, "listens=" + listens));
        runnable.stream().sorted().forEach(name -> lines.add("runnable=" + name));
        unrunnable.stream().sorted().forEach(name -> lines.add("unrunnable=" + name));
        running.stream().sorted().forEach(name -> lines.add("running=" + name));
        return String.join("\n", lines);
    }

    /** Ignores unknown lines. */
    static Offer decode(String text) {
        return new Offer(
                String.join("", values(text, "candidate=")),
                values(text, "eligible=").contains("true"),
                values(text, "leads=").contains("true"),
                values(text, "listens=").contains("true"),
                values(text, "runnable="),
                values(text, "unrunnable="),
                values(text, "running="));
    }

    private static Set<String> values(String text, String start) {
        return text.lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .collect(Collectors.toSet());
    }
}
