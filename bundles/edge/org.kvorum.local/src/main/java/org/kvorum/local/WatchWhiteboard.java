// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.Watch;
import org.kvorum.api.client.listener.WatchListener;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the watches of all {@link WatchListener} services. Each listener receives each revision once. If its member
 * disappears, the watch continues on another member of the same cluster, or on the same one when it is back.
 */
@Component(
        service = {},
        immediate = true)
public final class WatchWhiteboard {
    private static final Logger LOG = LoggerFactory.getLogger(WatchWhiteboard.class);

    private final Map<Watch, WatchedMember> sources = new LinkedHashMap<>();
    /** By the service id, because one object may be registered several times, for different keys. */
    private final Map<Object, Subscription> subscriptions = new LinkedHashMap<>();

    /** Creates a whiteboard without members and listeners. */
    @Activate
    public WatchWhiteboard() {}

    /** Adds a member on which listeners can watch. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(" + KvClient.CLUSTER_ID + "=*)")
    void addWatch(Watch watch, Map<String, ?> properties) {
        synchronized (this) {
            sources.put(watch, WatchedMember.of(watch, properties));
        }
        attachAll();
    }

    /** Removes a member. It ends its watches, and their listeners then use another member. */
    synchronized void removeWatch(Watch watch) {
        sources.remove(watch);
    }

    /** Starts the watch of a listener. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addListener(WatchListener listener, Map<String, ?> properties) {
        var wanted = new ListenerProperties(properties);
        var request = wanted.request();
        if (request.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("listener", listener.getClass().getName())
                    .log(
                            "a watch listener has neither the property kvorum.key nor kvorum.key.prefix and receives no events");
            return;
        }
        long own = listener.startRevision();
        long first = own > 0 ? own : request.get().startRevision();
        var subscription = new Subscription(listener, request.get(), wanted.member(), first, this::attachAll);
        synchronized (this) {
            subscriptions.put(registration(properties), subscription);
        }
        attachAll();
    }

    /** Updates the watch of a listener after a change of its properties. */
    void updatedListener(WatchListener listener, Map<String, ?> properties) {
        var wanted = new ListenerProperties(properties);
        var request = wanted.request();
        Subscription present;
        synchronized (this) {
            present = subscriptions.get(registration(properties));
        }
        if (present != null && request.isPresent()) {
            present.change(request.get(), wanted.member());
        } else {
            removeListener(listener, properties);
            addListener(listener, properties);
        }
    }

    /** Ends the watch of a listener. */
    void removeListener(WatchListener listener, Map<String, ?> properties) {
        Subscription gone;
        synchronized (this) {
            gone = subscriptions.remove(registration(properties));
        }
        if (gone != null) {
            gone.close();
        }
    }

    private static Object registration(Map<String, ?> properties) {
        return Objects.requireNonNull(properties.get(Constants.SERVICE_ID));
    }

    private void attachAll() {
        List<WatchedMember> present;
        List<Subscription> waiting;
        synchronized (this) {
            present = List.copyOf(sources.values());
            waiting = List.copyOf(subscriptions.values());
        }
        waiting.forEach(subscription -> subscription.attach(present));
    }
}
