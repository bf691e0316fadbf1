// SPDX-License-Identifier: Apache-2.0
/**
 * Contract tests for backup targets. To test a target, extend {@link org.kvorum.backup.contract.BackupTargetContract}.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.backup.contract;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
