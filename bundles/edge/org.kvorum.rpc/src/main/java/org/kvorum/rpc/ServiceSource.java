// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.RpcServiceFactory;

/** The gRPC services of another bundle. */
sealed interface ServiceSource {
    /** Returns the registered object. */
    Object registered();

    /** Returns the services for a member; none if they are not for it. */
    List<RpcService> of(String name, KvorumMember member, Environment environment);

    /**
     * A registered gRPC service.
     *
     * @param member the name of its member, {@code null} for all members
     */
    record Service(RpcService registered, @Nullable Object member) implements ServiceSource {
        @Override
        public List<RpcService> of(String name, KvorumMember served, Environment environment) {
            return member == null || member.equals(name) ? List.of(registered) : List.of();
        }
    }

    /** A factory that creates services for each member. */
    record Factory(RpcServiceFactory registered) implements ServiceSource {
        @Override
        public List<RpcService> of(String name, KvorumMember served, Environment environment) {
            return registered.create(served, environment);
        }
    }
}
