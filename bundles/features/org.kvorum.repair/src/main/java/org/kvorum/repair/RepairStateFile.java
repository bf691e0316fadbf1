// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.member.StartException;
import org.kvorum.settings.MemberSettings;
import org.kvorum.support.SmallFiles;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code member/kvorum/repair-state}: a {@link RepairState} and its checksum. Thread-safe. */
final class RepairStateFile {
    private static final Logger LOG = LoggerFactory.getLogger(RepairStateFile.class);

    private final Disk disk;
    private final MemberSettings settings;
    private volatile RepairState state = RepairState.NONE;

    RepairStateFile(Disk disk, MemberSettings settings) {
        this.disk = disk;
        this.settings = settings;
    }

    Path path() {
        return settings.ownDirectory().resolve("repair-state");
    }

    /** Returns the state that was last read or written. */
    RepairState get() {
        return state;
    }

    /**
     * Reads the file again, because the data directory may be another one now. Blocks.
     *
     * @throws StartException if its content is unknown: it may show that the directory belongs to a cluster
     */
    synchronized void reload() {
        try {
            state = disk.exists(path()) ? decode(SmallFiles.read(disk, path())) : RepairState.NONE;
        } catch (IOException e) {
            throw new StartException("cannot read the repair state: " + FileFailure.text(e), e);
        }
    }

    private RepairState decode(String content) throws UnsupportedFormatException {
        try {
            var text = content.lines().findFirst().orElse("");
            var found = RepairState.parse(text);
            var knownFields = List.of(found.text().split(" ", -1));
            if (content.equals(withChecksum(text)) && knownFields.containsAll(List.of(text.split(" ", -1)))) {
                return found;
            }
        } catch (IllegalArgumentException | DateTimeException e) {
            // reported below
        }
        throw new UnsupportedFormatException(
                path(), "it has unknown fields, or another checksum (beside an intact WAL, you may delete it)");
    }

    /** Makes a change durable. Blocks. */
    synchronized void update(UnaryOperator<RepairState> change) throws IOException {
        var next = change.apply(state);
        if (!next.equals(state)) {
            disk.createDirectories(settings.ownDirectory());
            SmallFiles.replace(disk, path(), withChecksum(next.text()));
            disk.syncDirectory(settings.ownDirectory());
            disk.syncDirectory(settings.dataDirectory().resolve("member"));
            disk.syncDirectory(settings.dataDirectory());
            state = next;
        }
    }

    /** Like {@link #update}, for a change that has happened already. A failure is logged. */
    synchronized void note(UnaryOperator<RepairState> change) {
        try {
            update(change);
        } catch (IOException e) {
            state = change.apply(state);
            warn("failed to save the repair state", e);
        }
    }

    private static String withChecksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return text + "\ncrc32c=" + Long.toHexString(crc.getValue()) + "\n";
    }

    private void warn(String message, Exception cause) {
        LOG.atWarn().addKeyValue("path", path()).addKeyValue("error", cause).log(message);
    }
}
