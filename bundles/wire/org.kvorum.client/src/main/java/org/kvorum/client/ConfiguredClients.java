// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.client.spi.ClientServices;
import org.kvorum.text.GoDuration;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/** The clients of the configurations. They continue while Configuration Admin restarts. Thread-safe. */
final class ConfiguredClients implements ServiceTrackerCustomizer<Object, ServiceRegistration<?>> {
    static final String API = "org.osgi.service.cm.";

    /** The defaults of {@link ClientComponent.Config}. */
    static final String NAME = "default", SYNC_INTERVAL = "0s", TIMEOUT = "10s";

    /** A component that uses a client may block its registration. */
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final BundleContext context;
    private final Lock changing = new ReentrantLock();
    private final Map<String, Running> byPid = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record Running(Map<String, String> settings, KvorumClient client, List<ServiceRegistration<?>> services) {}

    ConfiguredClients(BundleContext context) {
        this.context = context;
    }

    /** Registers a proxy, because this bundle may be resolved before any bundle exports the interfaces. */
    @Override
    public ServiceRegistration<?> addingService(ServiceReference<Object> admin) {
        try {
            var single = admin.getBundle().loadClass(API + "ManagedService");
            var factory = admin.getBundle().loadClass(API + "ManagedServiceFactory");
            return context.registerService(
                    new String[] {single.getName(), factory.getName()},
                    Proxy.newProxyInstance(single.getClassLoader(), new Class<?>[] {single, factory}, this::invoke),
                    FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_PID, ClientComponent.PID)));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(admin.getBundle() + " lacks the API of Configuration Admin", e);
        }
    }

    @Override
    public void modifiedService(ServiceReference<Object> admin, ServiceRegistration<?> registration) {
        // Its properties do not matter.
    }

    @Override
    public void removedService(ServiceReference<Object> admin, ServiceRegistration<?> registration) {
        registration.unregister();
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "updated", "deleted" -> {
                var pid = arguments[0] instanceof String given ? given : ClientComponent.PID;
                changing.lock();
                try {
                    if (!closed && arguments[arguments.length - 1] instanceof Dictionary<?, ?> properties) {
                        update(pid, properties);
                    } else {
                        stop(pid);
                    }
                } finally {
                    changing.unlock();
                }
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "Kvorum clients";
        };
    }

    private void update(String pid, Dictionary<?, ?> properties) {
        var settings = new HashMap<String, String>();
        FrameworkUtil.asMap(properties).forEach((name, value) -> settings.put(name.toString(), text(value)));
        var running = byPid.get(pid);
        if (running == null || !running.settings().equals(settings)) {
            stop(pid);
            start(pid, settings);
        }
    }

    private void start(String pid, Map<String, String> settings) {
        var client = KvorumClient.builder()
                .endpoints(Stream.ofNullable(settings.get("endpoints"))
                        .filter(list -> !list.isEmpty())
                        .toArray(String[]::new))
                .discoverySrv(
                        settings.getOrDefault("discovery.srv", ""), settings.getOrDefault("discovery.srv.name", ""))
                .syncEndpoints(GoDuration.parse(settings.getOrDefault("sync.interval", SYNC_INTERVAL)))
                .timeout(GoDuration.parse(settings.getOrDefault("timeout", TIMEOUT)))
                .user(settings.getOrDefault("user", ""), settings.getOrDefault("password", ""))
                .trustedCa(Path.of(settings.getOrDefault("cacert", "")))
                .certificate(Path.of(settings.getOrDefault("cert", "")), Path.of(settings.getOrDefault("key", "")))
                .connect();
        try {
            var services = ClientServices.register(
                    context,
                    client.namespace(settings.getOrDefault("namespace", "")),
                    Map.of("kvorum.client", settings.getOrDefault("name", NAME)));
            byPid.put(pid, new Running(settings, client, services));
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
        if (closed) {
            stop(pid);
        }
    }

    private void stop(String pid) {
        var running = byPid.remove(pid);
        if (running != null) {
            try {
                running.services().forEach(ServiceRegistration::unregister);
            } finally {
                running.client().close();
            }
        }
    }

    /** Waits for a registration in progress. Otherwise a listener may see the service go before it comes. */
    void close() {
        closed = true;
        try {
            if (changing.tryLock(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                changing.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        byPid.keySet().forEach(this::stop);
    }

    private static String text(Object value) {
        if (value instanceof Object[] array) {
            return text(List.of(array));
        }
        return value instanceof Collection<?> all
                ? all.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }
}
