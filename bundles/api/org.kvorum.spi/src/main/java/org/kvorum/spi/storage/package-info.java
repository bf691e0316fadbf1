// SPDX-License-Identifier: Apache-2.0
/**
 * Storage engines. An engine stores ordered buckets of byte strings, and knows neither revisions nor Raft. Register a
 * {@link org.kvorum.spi.storage.StorageEngine} as a service, and run the tests of {@code org.kvorum.storage.contract}
 * on it.
 */
@Export
@Version("1.2.0")
@NullMarked
package org.kvorum.spi.storage;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
