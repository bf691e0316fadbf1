// SPDX-License-Identifier: Apache-2.0
/**
 * The SPI for backup storage. To add a kind of storage, register a {@link org.kvorum.spi.backup.BackupTarget} as a
 * service, and run the tests of {@code org.kvorum.backup.contract} on it.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.spi.backup;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
