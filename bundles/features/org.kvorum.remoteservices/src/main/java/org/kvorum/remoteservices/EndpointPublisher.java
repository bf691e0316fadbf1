// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Put;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a key for each endpoint that a topology manager has announced, until it is removed or that bundle stops.
 * Thread-safe.
 */
final class EndpointPublisher implements ServiceFactory<EndpointEventListener>, BundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointPublisher.class);

    private final Client client;
    private final String prefix;
    private final Duration ttl;

    /** By endpoint ID. This object's monitor guards all state. */
    private final Map<String, Publication> publications = new HashMap<>();

    private boolean closed;

    /**
     * A published endpoint.
     *
     * @param replaced the registration of its former value. It stays until the new one is written, so the key has no
     *     gap
     */
    private record Publication(
            Bundle owner, String value, RecipeSupervisor<?> registration, Optional<Publication> replaced) {
        void close() {
            registration.close();
            replaced.ifPresent(Publication::close);
        }
    }

    EndpointPublisher(Client client, String prefix, Duration ttl) {
        this.client = client;
        this.prefix = prefix;
        this.ttl = ttl;
    }

    @Override
    public EndpointEventListener getService(Bundle bundle, ServiceRegistration<EndpointEventListener> registration) {
        return LegacyListeners.withBothInterfaces((event, filter) -> {
            if (event.getType() == EndpointEvent.ADDED || event.getType() == EndpointEvent.MODIFIED) {
                publish(bundle, event.getEndpoint());
            } else {
                remove(event.getEndpoint().getId());
            }
        });
    }

    @Override
    public void ungetService(
            Bundle bundle, ServiceRegistration<EndpointEventListener> registration, EndpointEventListener service) {
        // A topology manager may get the service for each event.
    }

    @Override
    public synchronized void bundleChanged(BundleEvent event) {
        if (event.getType() == BundleEvent.STOPPED) {
            Map.copyOf(publications).forEach((id, publication) -> {
                if (publication.owner().equals(event.getBundle())) {
                    remove(id);
                }
            });
        }
    }

    private synchronized void publish(Bundle owner, EndpointDescription endpoint) {
        var id = endpoint.getId();
        var old = Optional.ofNullable(publications.get(id));
        String value;
        try {
            value = EndpointJson.encode(endpoint);
        } catch (RuntimeException e) {
            failed(id, e.toString());
            return;
        }
        if (closed || old.filter(known -> known.value().equals(value)).isPresent()) {
            return;
        }
        var registration = RecipeSupervisor.register(
                client, Put.of(prefix + id, value), ttl, error -> failed(id, error.getMessage()));
        publications.put(id, new Publication(owner, value, registration, old));
        registration.start(written -> written(id, registration));
    }

    private synchronized void written(String id, RecipeSupervisor<?> registration) {
        var current = publications.get(id);
        if (current != null && current.registration() == registration) {
            current.replaced().ifPresent(Publication::close);
            publications.put(id, new Publication(current.owner(), current.value(), registration, Optional.empty()));
        }
    }

    private static void failed(String id, String error) {
        LOG.atWarn().addKeyValue("endpoint", id).addKeyValue("error", error).log("failed to publish an endpoint");
    }

    private synchronized void remove(String id) {
        Optional.ofNullable(publications.remove(id)).ifPresent(Publication::close);
    }

    synchronized void close() {
        closed = true;
        publications.values().forEach(Publication::close);
        publications.clear();
    }
}
