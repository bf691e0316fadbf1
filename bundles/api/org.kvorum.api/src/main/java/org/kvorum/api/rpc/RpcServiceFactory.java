// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.util.List;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Creates gRPC services that use a member. Bundles register it as a service. Every edge then creates the services for
 * its own member, even while it serves clients. A service that needs no member is registered directly as
 * {@link RpcService}.
 */
@ConsumerType
public interface RpcServiceFactory {
    /**
     * Creates the services for a member. They are used until the factory, the member or the edge is gone.
     *
     * @param member the member to use
     * @param environment time and randomness
     */
    List<RpcService> create(KvorumMember member, Environment environment);
}
