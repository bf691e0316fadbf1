// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.SmallFiles;
import org.kvorum.api.member.RepairEvent;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records each automatic action as a line in the log, in a metric and in a short history. The history is also kept in
 * the file {@code member/kvorum/repairs}, one line for each action. Thread-safe.
 */
final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final int EVENTS_MAX = 50;
    private static final int REASON_LENGTH_MAX = 1000;

    private final Environment environment;
    private final Path directory;
    private final Path file;
    private final Metrics.Counter actions;
    private volatile List<RepairEvent> history = List.of();

    Journal(MemberSettings settings, Environment environment, Metrics metrics) {
        this.environment = environment;
        this.directory = settings.ownDirectory();
        this.file = directory.resolve("repairs");
        this.actions = metrics.counter(
                "kvorum_repair_actions_total", "Total number of actions taken by --auto-repair.", "action");
    }

    /** Reads the history of the data directory, which may be another one now. Blocks. */
    synchronized void reload() {
        try {
            if (environment.disk().exists(file)) {
                history = SmallFiles.read(environment.disk(), file)
                        .lines()
                        .map(Journal::parse)
                        .toList();
            }
        } catch (IOException | DateTimeException e) {
            warn("failed to read the event log; starting a new one", e);
        }
    }

    private static RepairEvent parse(String line) {
        var words = line.split(" ", 3);
        if (words.length < 3) {
            throw new DateTimeException("a line is incomplete");
        }
        return new RepairEvent(Instant.parse(words[0]), words[1], words[2]);
    }

    /** Returns the last actions, oldest first. */
    List<RepairEvent> history() {
        return history;
    }

    /**
     * Records an action. Blocks.
     *
     * @param action its kind, in lower case with hyphens
     * @param reason what is done and why, for operators
     */
    synchronized void record(String action, String reason) {
        LOG.atWarn().addKeyValue("action", action).addKeyValue("reason", reason).log("automatic repair");
        actions.add(1, action);
        var line = reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX))
                .replaceAll("\\R", " ");
        var next = new ArrayList<>(history.subList(Math.max(0, history.size() + 1 - EVENTS_MAX), history.size()));
        next.add(new RepairEvent(environment.clock().instant().truncatedTo(ChronoUnit.MILLIS), action, line));
        history = List.copyOf(next);
        var text = new StringBuilder();
        next.forEach(event -> text.append(event.time() + " " + event.action() + " " + event.reason() + "\n"));
        try {
            environment.disk().createDirectories(directory);
            SmallFiles.replace(environment.disk(), file, text.toString());
        } catch (IOException e) {
            warn("failed to save the event log", e);
        }
    }

    private void warn(String message, Exception cause) {
        LOG.atWarn()
                .addKeyValue("path", file)
                .addKeyValue("error", cause.toString())
                .log(message);
    }
}
