// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a member from its parts: consensus, log, state machine and reads, each with its own loop. The distribution
 * uses it through OSGi services, and {@code org.kvorum.embed} through {@link org.kvorum.server.PlainMembers}.
 */
// This service is registered in code, where bnd does not find it, but resolvers need the capability.
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>='org.kvorum.api.member.Member'",
        effective = "active")
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.server;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Capability;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
