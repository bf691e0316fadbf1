// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.util.List;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.osgi.service.component.annotations.Component;

/** Returns each message. */
@Component
public final class Echo implements RpcService {
    @Override
    public String name() {
        return "example.Echo";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                new RpcMethod.Unary("Say", MethodAccess.USERS, (context, request, reply) -> reply.send(request)));
    }
}
