// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.offline.OfflineTools;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The extension for {@code --backup-to}, which also opens backups for reading. Thread-safe; makes no call to a target.
 */
@ProviderType
public interface BackupFactory extends MemberExtensionFactory {

    /**
     * Opens a backup for reading.
     *
     * @param identityFile the file with private keys in the format of age; empty for none
     * @param parts has the {@link Environment} and the targets
     * @throws BackupException if the URL or the file is wrong
     */
    BackupRepository read(String url, String identityFile, PartSource parts, OfflineTools tools) throws BackupException;
}
