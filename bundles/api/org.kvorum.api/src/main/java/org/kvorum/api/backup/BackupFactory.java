// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Opens backups, for writing and for reading. Thread-safe; makes no call to a target. */
@ProviderType
public interface BackupFactory {
    /**
     * Prepares the backup of a member with {@code --backup-to}.
     *
     * @param parts has the {@link Environment} and the targets; a target is looked up again after it has failed
     * @throws StartException if a flag of the backup is wrong
     */
    Backup open(MemberSettings settings, PartSource parts, OfflineTools tools, Metrics metrics);

    /**
     * Opens a backup for reading.
     *
     * @param identityFile the file with private keys in the format of age; empty for none
     * @param parts has the {@link Environment} and the targets
     * @throws BackupException if the URL or the file is wrong
     */
    BackupRepository read(String url, String identityFile, PartSource parts, OfflineTools tools) throws BackupException;
}
