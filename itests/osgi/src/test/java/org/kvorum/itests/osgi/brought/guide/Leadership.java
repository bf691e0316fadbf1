// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.util.List;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.RpcServiceFactory;
import org.kvorum.api.rpc.UnaryHandler;
import org.kvorum.bytes.Bytes;
import org.osgi.service.component.annotations.Component;

/** Tells whether the member leads. */
@Component
public final class Leadership implements RpcServiceFactory {
    @Override
    public List<RpcService> create(KvorumMember member, Environment environment) {
        UnaryHandler handler = (context, request, reply) -> reply.send(Bytes.utf8(member.isLeader() ? "yes" : "no"));
        return List.of(
                new Service("example.Leadership", List.of(new RpcMethod.Unary("Ask", MethodAccess.USERS, handler))));
    }

    private record Service(String name, List<RpcMethod> methods) implements RpcService {}
}
