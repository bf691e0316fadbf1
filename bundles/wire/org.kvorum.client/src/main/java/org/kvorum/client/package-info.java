// SPDX-License-Identifier: Apache-2.0
/**
 * A client for Kvorum and etcd. Start with {@link KvorumClient}; its services are the interfaces of
 * {@code org.kvorum.api.client}. {@code org.kvorum.client.recipe} has elections, service discovery and caches. In OSGi,
 * each configuration with the factory PID {@code org.kvorum.client} registers a client as a service.
 */
@Export
@Version("1.1.0")
@NullMarked
package org.kvorum.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
