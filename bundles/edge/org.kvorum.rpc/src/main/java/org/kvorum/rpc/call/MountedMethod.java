// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.call;

import java.util.function.Supplier;
import org.kvorum.api.auth.Call;
import org.kvorum.api.member.Method;
import org.kvorum.api.member.Request;
import org.kvorum.api.rpc.RpcMethod;

/** A callable method of a service. If the service is mounted again, this is a new object. */
public final class MountedMethod {
    private final String fullName;
    private final RpcMethod method;
    private final MethodMetrics metrics;
    private final Request request;

    MountedMethod(String fullName, RpcMethod method, MethodMetrics metrics) {
        this.fullName = fullName;
        this.method = method;
        this.metrics = metrics;
        // A method of another bundle may change anything.
        this.request = Request.withoutKeys(
                new Method(fullName, Method.find(fullName).map(Method::writes).orElse(true), method.access()), "");
    }

    /** Returns its calls as the admission sees them, unless the handler passes them to the member itself. */
    Request request() {
        return request;
    }

    /** Returns the state of a new call. */
    public Call newCall(String certificateName, Supplier<String> remoteAddress) {
        return new Call(fullName, method instanceof RpcMethod.Bidirectional, certificateName, remoteAddress);
    }

    /** Returns the full name, for example {@code etcdserverpb.KV/Put}. */
    public String fullName() {
        return fullName;
    }

    /** Returns the method. */
    public RpcMethod method() {
        return method;
    }

    /** Returns the metrics of its calls. */
    public MethodMetrics metrics() {
        return metrics;
    }
}
