// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.concurrent.EventLoop;

/** Blocks loops of the members of a {@link LocalCluster}. Close it before the cluster. */
final class Stalls implements AutoCloseable {
    private final LocalCluster cluster;

    /** The loops by name, for each member in the order of their starts. */
    private final List<Map<String, EventLoop>> loops = new ArrayList<>();

    private volatile CompletableFuture<Void> end = new CompletableFuture<>();

    /** Prepares the members that start after this call. */
    Stalls(LocalCluster cluster) {
        this.cluster = cluster.with(parts -> parts.with(recording(parts.environment())));
    }

    private Environment recording(Environment real) {
        var own = new ConcurrentHashMap<String, EventLoop>();
        loops.add(own);
        return (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(), new Class<?>[] {Environment.class}, (proxy, method, arguments) -> {
                    var result = method.invoke(real, arguments);
                    if (result instanceof EventLoop loop) {
                        own.put((String) arguments[0], loop);
                    }
                    return result;
                });
    }

    /** Returns when the loop is blocked. */
    void stall(KvorumMember member, String loop) {
        var begun = new CompletableFuture<Void>();
        var until = end;
        Objects.requireNonNull(loops.get(cluster.members().indexOf(member)).get(loop))
                .execute(() -> {
                    begun.complete(null);
                    until.join();
                });
        begun.join();
    }

    /** Lets all loops run again. */
    void release() {
        end.complete(null);
        end = new CompletableFuture<>();
    }

    @Override
    public void close() {
        release();
    }
}
