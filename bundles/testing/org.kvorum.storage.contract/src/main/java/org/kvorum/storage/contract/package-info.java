// SPDX-License-Identifier: Apache-2.0
/**
 * Contract tests for storage engines. To test an engine, extend
 * {@link org.kvorum.storage.contract.StorageEngineContract}.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.storage.contract;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
