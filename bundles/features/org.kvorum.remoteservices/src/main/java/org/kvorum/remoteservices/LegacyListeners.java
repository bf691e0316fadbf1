// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.EndpointListener;

/** Adapters for {@code EndpointListener}, which Remote Service Admin 1.1 deprecates, but still requires. */
@SuppressWarnings("deprecation")
final class LegacyListeners {
    static final String NAME = "org.osgi.service.remoteserviceadmin.EndpointListener";

    private LegacyListeners() {}

    /** Passes events to a legacy listener. A modification is a removal followed by an addition. */
    static EndpointEventListener adapt(Object service) {
        var legacy = (EndpointListener) service;
        return (event, filter) -> {
            int type = event.getType();
            if (type != EndpointEvent.ADDED) {
                legacy.endpointRemoved(event.getEndpoint(), filter);
            }
            if (type == EndpointEvent.ADDED || type == EndpointEvent.MODIFIED) {
                legacy.endpointAdded(event.getEndpoint(), filter);
            }
        };
    }

    /** Returns a service with both interfaces. */
    static EndpointEventListener withBothInterfaces(EndpointEventListener listener) {
        return new Both(listener);
    }

    /**
     * A topology manager may call both interfaces. Its legacy calls for a modification would interrupt the endpoint.
     * Not a record, because Aries keeps listeners in a hash map.
     */
    private static final class Both implements EndpointEventListener, EndpointListener {
        private final EndpointEventListener listener;

        /** The IDs of the endpoints for which it sends events. */
        private final Set<String> announced = ConcurrentHashMap.newKeySet();

        Both(EndpointEventListener listener) {
            this.listener = listener;
        }

        @Override
        public void endpointChanged(EndpointEvent event, String filter) {
            if (event.getType() == EndpointEvent.ADDED || event.getType() == EndpointEvent.MODIFIED) {
                announced.add(event.getEndpoint().getId());
            } else {
                announced.remove(event.getEndpoint().getId());
            }
            listener.endpointChanged(event, filter);
        }

        @Override
        public void endpointAdded(EndpointDescription endpoint, String filter) {
            pass(EndpointEvent.ADDED, endpoint, filter);
        }

        @Override
        public void endpointRemoved(EndpointDescription endpoint, String filter) {
            pass(EndpointEvent.REMOVED, endpoint, filter);
        }

        private void pass(int type, EndpointDescription endpoint, String filter) {
            if (!announced.contains(endpoint.getId())) {
                listener.endpointChanged(new EndpointEvent(type, endpoint), filter);
            }
        }
    }
}
