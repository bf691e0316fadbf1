// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.Filter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells each endpoint listener, of either interface, about the remote endpoints in its scope. Thread-safe. */
final class EndpointNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointNotifier.class);

    private final ServiceTracker<Object, Subscriber> tracker;

    /** Calls the listeners. All state belongs to it. */
    private final Executor serial;

    private final Set<Subscriber> subscribers = new LinkedHashSet<>();
    private Map<String, EndpointDescription> endpoints = Map.of();
    private boolean closed;

    private record Match(EndpointDescription endpoint, String filter) {}

    EndpointNotifier(BundleContext context, Executor serial) {
        this.serial = serial;
        this.tracker = new ServiceTracker<>(context, listeners(), null) {
            @Override
            public @Nullable Subscriber addingService(ServiceReference<Object> reference) {
                var listener = context.getBundle().equals(reference.getBundle()) ? null : context.getService(reference);
                if (listener == null) {
                    return null;
                }
                // A service with both interfaces gets each change once.
                var types = List.of((String[]) reference.getProperty(Constants.OBJECTCLASS));
                var subscriber = new Subscriber(
                        types.contains(EndpointEventListener.class.getName())
                                ? (EndpointEventListener) listener
                                : LegacyListeners.adapt(listener));
                serial.execute(() -> subscribers.add(subscriber));
                modifiedService(reference, subscriber);
                return subscriber;
            }

            @Override
            public void modifiedService(ServiceReference<Object> reference, Subscriber subscriber) {
                var scope = scope(reference.getProperty(EndpointEventListener.ENDPOINT_LISTENER_SCOPE));
                serial.execute(() -> {
                    subscriber.scope = scope;
                    subscriber.reconcile();
                });
            }

            @Override
            public void removedService(ServiceReference<Object> reference, Subscriber subscriber) {
                serial.execute(() -> subscribers.remove(subscriber));
                context.ungetService(reference);
            }
        };
        tracker.open();
    }

    private static Filter listeners() {
        try {
            return FrameworkUtil.createFilter("(|(objectClass=" + EndpointEventListener.class.getName()
                    + ")(objectClass=" + LegacyListeners.NAME + "))");
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the valid filters of a property that is a string, an array or a collection. */
    private static List<String> scope(@Nullable Object property) {
        var values = property instanceof Object[] array
                ? Stream.of(array)
                : property instanceof Collection<?> all ? all.stream() : Stream.ofNullable(property);
        return values.map(String::valueOf)
                .filter(filter -> {
                    try {
                        return !filter.isEmpty() && FrameworkUtil.createFilter(filter) != null;
                    } catch (InvalidSyntaxException e) {
                        LOG.atWarn()
                                .addKeyValue("filter", filter)
                                .log("ignored an invalid scope of an endpoint listener");
                        return false;
                    }
                })
                .toList();
    }

    /** Sets the remote endpoints, by ID. */
    void update(Map<String, EndpointDescription> now) {
        serial.execute(() -> {
            endpoints = closed ? Map.of() : now;
            subscribers.forEach(Subscriber::reconcile);
        });
    }

    /** Reports all endpoints as removed, because nobody will report their removal later. */
    void close() {
        serial.execute(() -> closed = true);
        update(Map.of());
        tracker.close();
    }

    private final class Subscriber {
        private final EndpointEventListener listener;
        private final Map<String, Match> known = new LinkedHashMap<>();
        private List<String> scope = List.of();

        Subscriber(EndpointEventListener listener) {
            this.listener = listener;
        }

        void reconcile() {
            for (var old : List.copyOf(known.values())) {
                var now = endpoints.get(old.endpoint().getId());
                // The same ID in another framework is another endpoint.
                if (now == null
                        || !Objects.equals(
                                now.getFrameworkUUID(), old.endpoint().getFrameworkUUID())) {
                    known.remove(old.endpoint().getId());
                    send(EndpointEvent.REMOVED, old);
                }
            }
            endpoints.forEach((id, endpoint) -> {
                var match =
                        scope.stream().filter(endpoint::matches).findFirst().map(filter -> new Match(endpoint, filter));
                var old = match.isPresent() ? known.put(id, match.get()) : known.remove(id);
                if (old == null) {
                    match.ifPresent(added -> send(EndpointEvent.ADDED, added));
                } else if (match.isEmpty()) {
                    send(EndpointEvent.MODIFIED_ENDMATCH, new Match(endpoint, old.filter()));
                } else if (differ(old.endpoint().getProperties(), endpoint.getProperties())) {
                    send(EndpointEvent.MODIFIED, match.get());
                }
            });
        }

        private static boolean differ(Map<String, Object> old, Map<String, Object> now) {
            return old.size() != now.size()
                    || old.entrySet().stream()
                            .anyMatch(each -> !Objects.deepEquals(each.getValue(), now.get(each.getKey())));
        }

        private void send(int type, Match match) {
            try {
                listener.endpointChanged(new EndpointEvent(type, match.endpoint()), match.filter());
            } catch (RuntimeException | LinkageError e) {
                LOG.atWarn()
                        .setCause(e)
                        .addKeyValue("endpoint", match.endpoint().getId())
                        .log("an endpoint listener failed");
            }
        }
    }
}
