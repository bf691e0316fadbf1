// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.StartException;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.support.SmallFiles;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code member/kvorum/finding}. It keeps a finding that only other members could reveal, such as a WAL that
 * was rolled back: the files look intact, so the next start would forget it, and vote. The file is quarantined with the
 * data that it is about. All methods block.
 */
public record FindingFile(Disk disk, ServerSettings options) {
    private static final Logger LOG = LoggerFactory.getLogger(FindingFile.class);
    private static final String KEEP_OTHERS = "to keep the data of the other members, attach the right volume, or"
            + " replace this member with 'member remove' and 'member add'. ";

    public Path path() {
        return options.ownDirectory().resolve("finding");
    }

    /** Returns the error of a member that cannot run because of the finding. */
    public StartException refusal(Corruption found) {
        return new StartException(
                found.part(),
                found.finding(),
                KEEP_OTHERS + "Delete " + path()
                        + " only if this member has the right data, and the others have been stopped or have the same"
                        + " history again");
    }

    /** Returns the error of a member that exits because of a finding, but may start again. */
    public static StartException unrecorded(Corruption found) {
        return new StartException(
                found.part(),
                found.finding(),
                KEEP_OTHERS + "If this member has the right data, attach the right volumes of the others, and start it"
                        + " again");
    }

    /**
     * Returns the finding.
     *
     * @throws StartException if the file cannot be read or decoded
     */
    public Optional<Corruption> read() {
        try {
            if (!disk.exists(path())) {
                return Optional.empty();
            }
            var words = SmallFiles.read(disk, path()).strip().split(" ", 2);
            var part = Stream.of(Corruption.Part.values())
                    .filter(each -> words.length == 2 && each.name().equals(words[0]))
                    .findFirst()
                    .orElseThrow(() -> new UnsupportedFormatException(path(), "the kind of this finding is unknown"));
            return Optional.of(new Corruption(part, words[1] + " (recorded in " + path() + ")"));
        } catch (UnsupportedFormatException e) {
            throw new StartException("cannot read " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StartException("cannot read " + path() + ": " + FileFailure.reason(e), e);
        }
    }

    /** Makes a finding durable. */
    public void replace(Corruption corruption) throws IOException {
        SmallFiles.replace(disk, path(), corruption.part() + " " + corruption.finding() + "\n");
        disk.syncDirectory(options.ownDirectory());
    }

    /** Makes a finding durable. A failure is logged; this process still acts on the finding. */
    public void write(Corruption corruption) {
        try {
            replace(corruption);
        } catch (IOException e) {
            LOG.atError()
                    .addKeyValue("path", path())
                    .addKeyValue("finding", corruption.finding())
                    .addKeyValue("error", FileFailure.reason(e))
                    .log("failed to record the corruption; do not restart this member before it is repaired");
        }
    }

    /** Deletes the finding, because an operator has chosen this data. */
    public void delete() throws IOException {
        if (disk.exists(path())) {
            disk.delete(path());
            disk.syncDirectory(options.ownDirectory());
        }
    }
}
