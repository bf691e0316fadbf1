// SPDX-License-Identifier: Apache-2.0
/**
 * Recipes for common tasks, for any {@code org.kvorum.api.client.Client}: {@link ServiceDiscovery}, {@link Election},
 * {@link PrefixCache}, {@link Registration}, {@link CompareAndSet}, {@link Stm}, {@link DistributedReadWriteLock} and
 * {@link DistributedSemaphore}. Exclusive locks are a service of the client itself. They use the same keys and values
 * as etcd's Go client, so the two interoperate. Thread-safe; only {@link Stm} blocks.
 */
@Export
@Version("1.1.0")
@NullMarked
package org.kvorum.client.recipe;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
