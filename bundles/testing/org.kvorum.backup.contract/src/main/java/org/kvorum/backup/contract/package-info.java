// SPDX-License-Identifier: Apache-2.0
/**
 * The requirements for backup targets, as tests. The tests of a target extend
 * {@link org.kvorum.backup.contract.BackupTargetContract}; JUnit runs them on its threads.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.backup.contract;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
