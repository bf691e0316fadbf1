// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import org.kvorum.api.offline.RevisionBump;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/**
 * The file {@code .kvorum-restores} next to a snapshot, with a line for each member that was restored from that
 * directory. Members on several hosts can only agree on a bump that depends on the snapshot alone. A second restore
 * would get the same one, and use the revisions of the first again.
 */
final class EarlierRestores {
    private final Path file;
    private final String token;
    private final String name;

    EarlierRestores(Path snapshot, MemberSettings member) {
        this.file = snapshot.toAbsolutePath().normalize().resolveSibling(".kvorum-restores");
        this.token = GoQuote.quote(member.get(Setting.INITIAL_CLUSTER_TOKEN));
        this.name = GoQuote.quote(member.get(Setting.NAME));
    }

    /** Returns the bump that all members choose for a snapshot. Fails if it may have been used before. */
    long commonBump(long revision, Instant now) {
        var doubt = doubt(revision);
        if (doubt.isPresent()) {
            throw CommandFailure.badArguments(doubt.get()
                    + ". The default bump could use revisions again. Restore all members, also those that are already"
                    + " restored, with one and the same amount: --bump-revision "
                    + byClock(revision, now));
        }
        return RevisionBump.MARGIN;
    }

    /** Returns the bump to the time, or beyond the recorded restores: a fixed bump may have gone ahead of the clock. */
    long byClock(long revision, Instant now) {
        long highest = revision;
        try {
            for (var line : Files.readAllLines(file)) {
                highest = Math.max(highest, revisionIn(line));
            }
        } catch (NoSuchFileException e) {
            return RevisionBump.byClock(revision, now);
        } catch (IOException | NumberFormatException e) {
            throw CommandFailure.badArguments("cannot read the earlier restores from " + file + " (" + e
                    + "). Correct that, or restore all members with one and the same amount that exceeds theirs, at"
                    + " least --bump-revision " + RevisionBump.byClock(revision, now));
        }
        return highest - revision + RevisionBump.byClock(highest, now);
    }

    private static long revisionIn(String line) {
        return Long.parseLong(line.split(" ", 2)[0]);
    }

    private Optional<String> doubt(long revision) {
        try {
            // Without the right to write, an earlier restore has left no line.
            append("");
            return Files.readAllLines(file).stream()
                    .filter(line -> isEarlier(line, revision))
                    .findFirst()
                    .map(_ -> file + " shows that a cluster was restored since this snapshot was saved");
        } catch (IOException | NumberFormatException e) {
            return Optional.of("cannot find out from " + file + " whether this is the first restore (" + e + ")");
        }
    }

    private boolean isEarlier(String line, long revision) {
        var ofThisCluster = (revision + RevisionBump.MARGIN) + " " + token + " ";
        return line.startsWith(ofThisCluster) ? line.equals(ofThisCluster + name) : revision < revisionIn(line);
    }

    /** Records that the member starts at a revision. */
    void add(long revision) throws IOException {
        append(revision + " " + token + " " + name + "\n");
    }

    private void append(String text) throws IOException {
        Files.writeString(
                file,
                text,
                StandardCharsets.UTF_8,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND,
                StandardOpenOption.SYNC);
    }
}
