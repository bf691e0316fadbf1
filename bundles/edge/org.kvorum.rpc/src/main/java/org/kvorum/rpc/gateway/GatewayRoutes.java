// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.etcdserverpb.RpcProto;
import org.kvorum.proto.v3electionpb.V3ElectionProto;
import org.kvorum.proto.v3lockpb.V3LockProto;

/** Maps the paths of the gateway to methods. All are POST requests with the message as their body. */
final class GatewayRoutes {
    private static final List<FileDescriptor> FILES =
            List.of(RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor());

    private final Map<String, MethodDescriptor> methods = new HashMap<>();

    GatewayRoutes() {
        for (var method : ApiMethod.all()) {
            method.routes().forEach(route -> methods.put("/v3/" + route, descriptor(method.path())));
        }
    }

    /** Returns the method at the path, {@code null} if there is none. */
    @Nullable
    MethodDescriptor find(String path) {
        return methods.get(path);
    }

    private static MethodDescriptor descriptor(String fullName) {
        return FILES.stream()
                .flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> method.getFullName().equals(fullName.replace('/', '.')))
                .findFirst()
                .orElseThrow();
    }
}
