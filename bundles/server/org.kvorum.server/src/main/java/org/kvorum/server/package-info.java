// SPDX-License-Identifier: Apache-2.0
/**
 * Starts a member: creates its parts, connects them, and stops them. Of the other packages, only {@code framework} uses
 * this one. Every start goes through {@link org.kvorum.server.MemberStart}, with OSGi and without.
 */
// This service is registered in code, where bnd does not find it, but resolvers need the capability.
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>='org.kvorum.api.member.KvorumMember'",
        effective = "active")
@NullMarked
package org.kvorum.server;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Capability;
