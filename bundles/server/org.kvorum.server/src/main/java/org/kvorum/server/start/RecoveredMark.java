// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.support.SmallFiles;

/**
 * The file {@code member/kvorum/recovered}. It shows that an operator has begun this history on purpose, with a restore
 * or with {@code --force-new-cluster}. All methods block.
 */
public record RecoveredMark(Disk disk, ServerSettings options) {
    static final String NAME = "recovered";

    private Path path() {
        return options.ownDirectory().resolve(NAME);
    }

    public boolean exists() throws IOException {
        return disk.exists(path());
    }

    void write() throws IOException {
        SmallFiles.replace(disk, path(), "restored or forced by an operator\n");
        disk.syncDirectory(options.ownDirectory());
    }

    void delete() throws IOException {
        disk.delete(path());
    }
}
