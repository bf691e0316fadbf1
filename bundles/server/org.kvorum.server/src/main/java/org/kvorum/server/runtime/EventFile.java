// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.EventLog;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.support.SmallFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event log in the file {@code member/kvorum/events}, with one line for each event. */
public final class EventFile implements EventLog {
    private static final Logger LOG = LoggerFactory.getLogger(EventFile.class);
    /** For each kind, so that frequent events, such as compactions, do not displace the others. */
    private static final int EVENTS_MAX = 50;

    private final Disk disk;
    private final Path directory;
    private final Path file;
    private final AtomicReference<List<MemberEvent>> events = new AtomicReference<>(List.of());

    // the following state is guarded by this object
    private boolean loaded;
    private List<MemberEvent> saved = List.of();

    /** Creates the log in the member's own directory. Does not access the disk. */
    public EventFile(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.file = directory.resolve("events");
    }

    @Override
    public List<MemberEvent> events() {
        return requireNonNull(events.get());
    }

    @Override
    public void add(MemberEvent event) {
        events.updateAndGet(earlier -> append(earlier, List.of(event)));
    }

    @Override
    public synchronized void sync() {
        if (!loaded) {
            List<MemberEvent> earlier;
            try {
                earlier = read();
            } catch (IOException e) {
                warn("failed to read the event log; new events are saved when it can be read", e);
                return;
            }
            loaded = true;
            saved = earlier;
            events.updateAndGet(added -> append(
                    earlier,
                    added.stream().filter(event -> !earlier.contains(event)).toList()));
        }
        var now = events();
        if (!now.equals(saved)) {
            try {
                disk.createDirectories(directory);
                SmallFiles.replace(
                        disk, file, now.stream().map(EventFile::format).collect(Collectors.joining()));
                saved = now;
            } catch (IOException e) {
                warn("failed to save the event log", e);
            }
        }
    }

    private static List<MemberEvent> append(List<MemberEvent> earlier, List<MemberEvent> added) {
        var all = new ArrayList<>(earlier);
        for (var event : added) {
            all.add(event);
            var ofKind = all.stream()
                    .filter(other -> other.kind().equals(event.kind()))
                    .toList();
            if (ofKind.size() > EVENTS_MAX) {
                all.remove(ofKind.get(0));
            }
        }
        return List.copyOf(all);
    }

    private List<MemberEvent> read() throws IOException {
        try {
            return disk.exists(file)
                    ? SmallFiles.read(disk, file).lines().map(EventFile::parse).toList()
                    : List.of();
        } catch (DateTimeException | ArithmeticException e) {
            warn("failed to read the event log; starting a new one", e);
            return List.of();
        }
    }

    private static String format(MemberEvent event) {
        return String.join(
                        "\t",
                        event.time().toString(),
                        event.warning() ? "warn" : "info",
                        event.kind(),
                        event.action(),
                        event.text())
                + "\n";
    }

    private static MemberEvent parse(String line) {
        var fields = line.split("\t", 5);
        if (fields.length < 5) {
            throw new DateTimeException("a line is incomplete");
        }
        var time = Instant.parse(fields[0]);
        // fails for a time that the status message cannot hold
        var _ = time.toEpochMilli();
        return new MemberEvent(time, fields[2], fields[3], fields[4], fields[1].equals("warn"));
    }

    private void warn(String message, Exception cause) {
        LOG.atWarn().addKeyValue("path", file).addKeyValue("error", cause).log(message);
    }
}
