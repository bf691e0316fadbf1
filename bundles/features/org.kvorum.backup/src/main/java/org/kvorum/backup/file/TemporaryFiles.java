// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.kvorum.api.env.Disk;
import org.kvorum.spi.PluginContext;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the files that are still written, in the directory {@code .tmp} of a target, and deletes those that a crash has
 * left. Other members write there too, so only the age in a name shows that a file is left over. Thread-safe.
 */
final class TemporaryFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryFiles.class);

    /** Longer than any put takes, and than clocks differ. */
    private static final long AGE_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private static final long SWEEP_SECONDS = Duration.ofHours(1).toSeconds();

    /** The second of the creation, and a random number. */
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-[0-9a-f]+");

    private final Path directory;
    private final Disk disk;
    private final PluginContext context;
    private volatile long nextSweepSeconds;

    TemporaryFiles(Path root, Disk disk, PluginContext context) {
        this.directory = root.resolve(".tmp");
        this.disk = disk;
        this.context = context;
    }

    /** Returns the path for a new file. */
    Path next() throws IOException {
        long now = context.clock().instant().getEpochSecond();
        disk.createDirectories(directory);
        if (now >= nextSweepSeconds) {
            nextSweepSeconds = now + SWEEP_SECONDS;
            deleteOlderThan(now - AGE_SECONDS_MAX);
        }
        return directory.resolve(now + "-" + Long.toHexString(context.random().nextLong()));
    }

    private void deleteOlderThan(long seconds) {
        try {
            for (var name : disk.list(directory)) {
                var match = NAME.matcher(name);
                if (match.matches() && Long.parseLong(match.group(1)) < seconds) {
                    disk.delete(directory.resolve(name));
                }
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", FileFailure.text(e)).log("failed to delete a temporary backup file");
        }
    }
}
