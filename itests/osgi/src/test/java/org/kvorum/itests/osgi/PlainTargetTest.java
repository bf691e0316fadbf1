// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.backup.contract.BackupTargetContract;
import org.kvorum.itests.osgi.brought.guide.PlainTarget;
import org.kvorum.spi.backup.BackupTarget;

/** The example of docs/extend/extension-points.md keeps the contract. */
@Tag("full")
final class PlainTargetTest extends BackupTargetContract {
    @TempDir
    private Path directory;

    @Override
    protected BackupTarget target() {
        return new PlainTarget();
    }

    @Override
    protected String url(String name) {
        return "plain://" + directory.resolve(name);
    }

    @Override
    protected String unreachableUrl() throws IOException {
        return "plain://" + Files.createFile(directory.resolve("file")).resolve("backup");
    }
}
