// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.net;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Resolves host names on other threads, because the system's resolver blocks. Each name has its own, so that one
 * without an answer delays no other.
 */
final class OffLoopResolver extends AddressResolverGroup<InetSocketAddress> {
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("kvorum-peer-names", true));
    private final Map<String, CompletableFuture<InetAddress>> pending = new ConcurrentHashMap<>();

    boolean isResolving(String host) {
        return pending.containsKey(host);
    }

    /** Does not wait for a lookup, which cannot be interrupted. */
    @Override
    public void close() {
        threads.shutdown();
        super.close();
    }

    /** Loop only. */
    private CompletableFuture<InetAddress> lookUp(String host) {
        var result = new CompletableFuture<InetAddress>();
        var running = pending.putIfAbsent(host, result);
        if (running != null) {
            return running;
        }
        threads.execute(() -> {
            try {
                result.complete(InetAddress.getByName(host));
            } catch (UnknownHostException | RuntimeException e) {
                // the message may contain only the name
                result.completeExceptionally(
                        new UnknownHostException("cannot resolve the host name " + e.getMessage()));
            } finally {
                pending.remove(host);
            }
        });
        return result;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new Names(executor).asAddressResolver();
    }

    private final class Names extends InetNameResolver {
        Names(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) throws UnknownHostException {
            var address = NetUtil.createByteArrayFromIpAddressString(host);
            if (address == null) {
                // A loop that has ended rejects the result.
                var _ = lookUp(host)
                        .whenCompleteAsync(
                                (found, failure) -> {
                                    if (failure == null) {
                                        promise.setSuccess(found);
                                    } else {
                                        promise.setFailure(failure);
                                    }
                                },
                                executor());
            } else {
                promise.setSuccess(InetAddress.getByAddress(host, address));
            }
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            Promise<InetAddress> one = executor().newPromise();
            one.addListener(done -> {
                if (done.isSuccess()) {
                    promise.setSuccess(List.of(one.getNow()));
                } else {
                    promise.setFailure(done.cause());
                }
            });
            try {
                doResolve(host, one);
            } catch (UnknownHostException e) {
                one.setFailure(e);
            }
        }
    }
}
