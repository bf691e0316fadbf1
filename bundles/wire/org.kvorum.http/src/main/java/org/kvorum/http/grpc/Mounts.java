// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.telemetry.Metrics;

/** The current services. They can be added and removed while calls are served. Thread-safe. */
public final class Mounts {
    private final Metrics metrics;
    private final String prefix;
    private final Map<String, MountedMethod> methods = new ConcurrentHashMap<>();
    /** All mounted services by name, in the order in which they were added. */
    private final Map<String, List<RpcService>> services = new ConcurrentHashMap<>();

    private volatile boolean timesCalls;

    /**
     * Creates an empty table whose methods are counted in {@code metrics}.
     *
     * @param prefix the beginning of the names of the counters {@code client_grpc_received_bytes_total} and
     *     {@code client_grpc_sent_bytes_total}
     */
    public Mounts(Metrics metrics, String prefix) {
        this.metrics = metrics;
        this.prefix = prefix;
    }

    /** Measures the duration of the calls of all services that are added from now on. */
    public void timeCalls() {
        timesCalls = true;
    }

    /** Adds a service. If several have the same name, the last one is served. */
    public synchronized void mount(RpcService service) {
        var there = mounted(service.name());
        serve(
                service.name(),
                there,
                Stream.concat(there.stream(), Stream.of(service)).toList());
    }

    /**
     * Removes a service, only once if it was added several times. An earlier service with the same name is then served
     * again.
     */
    public synchronized void unmount(RpcService service) {
        var there = mounted(service.name());
        var left = new ArrayList<>(there);
        left.remove(service);
        serve(service.name(), there, left);
    }

    private List<RpcService> mounted(String name) {
        return services.getOrDefault(name, List.of());
    }

    private void serve(String name, List<RpcService> before, List<RpcService> now) {
        var served = last(now);
        if (!served.equals(last(before))) {
            // Call this before any change, because it is code of another bundle and may fail.
            var offered = served.map(RpcService::methods).orElse(List.of());
            var names = new HashSet<String>();
            offered.forEach(method -> names.add(put(name, method)));
            // Remove old methods only after adding the new ones, so that methods of both services are always available.
            methods.keySet().removeIf(method -> method.startsWith(name + "/") && !names.contains(method));
        }
        if (now.isEmpty()) {
            services.remove(name);
        } else {
            services.put(name, now);
        }
    }

    private static Optional<RpcService> last(List<RpcService> services) {
        return services.isEmpty() ? Optional.empty() : Optional.of(services.getLast());
    }

    private String put(String service, RpcMethod method) {
        var fullName = service + "/" + method.name();
        var counters = new MethodMetrics(metrics, prefix, service, method.name(), type(method), timesCalls);
        methods.put(fullName, new MountedMethod(fullName, method, counters));
        return fullName;
    }

    /** Returns the method with the full name, {@code null} if there is none. */
    public @Nullable MountedMethod find(String fullName) {
        return methods.get(fullName);
    }

    /** Returns whether there is a service of the name. */
    boolean hasService(String name) {
        return services.containsKey(name);
    }

    private static String type(RpcMethod method) {
        return switch (method) {
            case RpcMethod.Unary _ -> "unary";
            case RpcMethod.ServerStreaming _ -> "server_stream";
            case RpcMethod.Bidirectional _ -> "bidi_stream";
        };
    }
}
