// SPDX-License-Identifier: Apache-2.0
/**
 * The requirements for storage engines, as tests. The tests of an engine extend
 * {@link org.kvorum.storage.contract.StorageEngineContract}; JUnit runs them on its threads.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.storage.contract;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
