// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.kvorum.api.client.StatusCode;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;

/** One call as the interceptors of the application see it. */
final class InterceptedCall implements CallInterceptor.Call, RpcClient.Hook.Started {
    private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+");
    private static final Pattern VALUE = Pattern.compile("[ -~]*");
    private static final Pattern RESERVED = Pattern.compile(
            "grpc-.*|kvorum-.*|content-(type|length)|te|host|token|hasleader|(proxy-)?connection|keep-alive|upgrade"
                    + "|transfer-encoding");

    private final String method;
    private final Map<String, String> metadata;
    private final List<Consumer<StatusCode>> actions = new ArrayList<>(1);
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean started;

    InterceptedCall(List<CallInterceptor> interceptors, String method, Map<String, String> metadata) {
        this.method = method;
        this.metadata = new HashMap<>(metadata);
        interceptors.forEach(interceptor -> guarded(() -> interceptor.intercept(this)));
        started = true;
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public void setHeader(String name, String value) {
        requireNotStarted();
        var lower = name.toLowerCase(Locale.ROOT);
        if (!NAME.matcher(lower).matches() || RESERVED.matcher(lower).matches()) {
            throw new IllegalArgumentException("the header name " + name + " is invalid or reserved");
        }
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("the value of the header " + name + " must be printable ASCII");
        }
        metadata.put(lower, value.strip());
    }

    @Override
    public void onEnd(Consumer<StatusCode> action) {
        requireNotStarted();
        actions.add(action);
    }

    private void requireNotStarted() {
        if (started) {
            throw new IllegalStateException("the call has started; change it only during intercept");
        }
    }

    @Override
    public Map<String, String> metadata() {
        return metadata;
    }

    @Override
    public void ended(StatusCode status) {
        if (!ended.getAndSet(true)) {
            actions.reversed().forEach(action -> guarded(() -> action.accept(status)));
        }
    }

    /** A faulty interceptor must not stop the renewals of leases. */
    private void guarded(Runnable code) {
        try {
            code.run();
        } catch (RuntimeException | Error e) {
            Errors.log("an interceptor of " + method + " failed", e);
        }
    }
}
