// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.kvorum.admin.GoStatus;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;

/** Connections over the network, as one user. Thread-safe. */
public final class NetworkConnections implements Connections {
    private final Scheduler scheduler = Scheduler.system();
    private final List<String> endpoints;
    private final Dialer dialer;
    private final Credentials credentials;
    private final Duration timeout;
    private final Consumer<Future<?>> beforeTimeout;
    private final Map<List<String>, RpcClient> clients = new HashMap<>();
    private final List<Balancer> balancers = new ArrayList<>();
    private final Set<RpcClient> known = ConcurrentHashMap.newKeySet();

    /**
     * Creates the connections, without opening one.
     *
     * @param timeout the time for a login, and for a page
     * @throws IOException if a file for TLS is missing or not valid
     */
    public NetworkConnections(
            List<String> endpoints, ConnectionOptions options, Credentials credentials, Duration timeout)
            throws IOException {
        this(endpoints, options, credentials, timeout, connect -> {});
    }

    /**
     * Creates the connections of a process that is still starting.
     *
     * @param beforeTimeout gets a connection attempt, and may wait for it before the timeout of a call or login begins
     */
    public NetworkConnections(
            List<String> endpoints,
            ConnectionOptions options,
            Credentials credentials,
            Duration timeout,
            Consumer<Future<?>> beforeTimeout)
            throws IOException {
        this.beforeTimeout = beforeTimeout;
        this.endpoints = List.copyOf(endpoints);
        this.dialer = new Dialer(options, scheduler);
        this.credentials = credentials;
        this.timeout = timeout;
    }

    @Override
    public List<String> endpoints() {
        return endpoints;
    }

    @Override
    public RpcClient any() {
        return loggedIn(client(endpoints));
    }

    @Override
    public RpcClient to(String endpoint) {
        return loggedIn(client(List.of(endpoint)));
    }

    private synchronized RpcClient client(List<String> targets) {
        return clients.computeIfAbsent(targets, _ -> {
            var balancer = new Balancer(targets, dialer, Balancer.Policy.PICK_FIRST);
            if (targets.size() == 1) {
                balancer.connectEarly();
            }
            balancers.add(balancer);
            return new RpcClient(balancer, credentials, scheduler);
        });
    }

    /** Waits for the first login, because its failure has an exit code of its own. */
    private RpcClient loggedIn(RpcClient client) {
        if (known.contains(client)) {
            return client;
        }
        try {
            var connected = client.connect();
            beforeTimeout.accept(connected);
            if (!credentials.user().isEmpty()) {
                connected.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            known.add(client);
            return client;
        } catch (ExecutionException refused) {
            throw new CommandFailure(
                    CommandFailure.BAD_CONNECTION, Errors.of(refused).getMessage());
        } catch (TimeoutException late) {
            throw new CommandFailure(CommandFailure.BAD_CONNECTION, GoStatus.told(GoStatus.expired(client)));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(CommandFailure.BAD_CONNECTION, GoStatus.CANCELED);
        }
    }

    @Override
    public HttpGetResponse page(String endpoint, String path) throws IOException {
        return dialer.page(endpoint, path, timeout);
    }

    @Override
    public synchronized void close() {
        balancers.forEach(Balancer::close);
        scheduler.close();
    }
}
