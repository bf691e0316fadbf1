// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Resolves host names on other threads, because the system's resolver blocks. Each name has its own, so that one
 * without an answer delays no other.
 */
final class OffLoopResolver implements AutoCloseable {
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("kvorum-peer-names", true));
    private final Map<String, CompletableFuture<List<InetAddress>>> pending = new ConcurrentHashMap<>();

    boolean isResolving(String host) {
        return pending.containsKey(host);
    }

    /** Does not wait for a lookup, which cannot be interrupted. */
    @Override
    public void close() {
        threads.shutdown();
    }

    /** Returns all addresses of a host, in the order of the system's resolver. Loop only. */
    CompletableFuture<List<InetAddress>> lookUp(String host) {
        var literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        var result = new CompletableFuture<List<InetAddress>>();
        var running = pending.putIfAbsent(host, result);
        if (running != null) {
            return running;
        }
        try {
            threads.execute(() -> resolve(host, result));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private void resolve(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            result.complete(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException | RuntimeException e) {
            // the message may contain only the name
            result.completeExceptionally(new UnknownHostException("cannot resolve the host name " + e.getMessage()));
        } finally {
            pending.remove(host);
        }
    }
}
