// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.faulty;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.osgi.service.component.annotations.Component;

/** Fails in each request, as code with a bug or with a library of another version does. */
@Component(property = WebPages.PATH + "=/defective")
public final class DefectiveService implements RpcService, WebPages {
    /** Creates the service. */
    public DefectiveService() {}

    @Override
    public String name() {
        return "test.Defective";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                new RpcMethod.Unary("Bug", MethodAccess.EVERYBODY, (context, request, reply) -> {
                    throw new IllegalStateException("defect in Bug");
                }),
                new RpcMethod.Unary("Library", MethodAccess.EVERYBODY, (context, request, reply) -> {
                    throw new NoSuchMethodError("defect in Library");
                }),
                new RpcMethod.ServerStreaming("Stream", MethodAccess.EVERYBODY, (context, responses) -> {
                    throw new IllegalStateException("defect in Stream");
                }));
    }

    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        throw new NoSuchMethodError("defect in a page");
    }
}
