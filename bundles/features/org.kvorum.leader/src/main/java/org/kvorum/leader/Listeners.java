// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.hooks.service.ListenerHook;

/** Finds the bundles that listen for a condition, for example with a service tracker. Thread-safe. */
final class Listeners implements ListenerHook {
    private final Dependents dependents;
    private final Map<ListenerInfo, Long> bundles = new ConcurrentHashMap<>();

    Listeners(Dependents dependents) {
        this.dependents = dependents;
    }

    @Override
    public void added(Collection<ListenerInfo> listeners) {
        for (var each : listeners) {
            if (!each.isRemoved() && each.getFilter() != null && dependents.isSelectedBy(each.getFilter())) {
                bundles.put(each, each.getBundleContext().getBundle().getBundleId());
            }
        }
    }

    @Override
    public void removed(Collection<ListenerInfo> listeners) {
        listeners.forEach(bundles::remove);
    }

    /** Returns whether a bundle listens that has none of these components, and can react. */
    boolean existBeside(List<Dependent> components) {
        return bundles.values().stream()
                .filter(bundle ->
                        components.stream().noneMatch(each -> each.type().bundle() == bundle))
                .anyMatch(bundle -> !dependents.listensInVain(bundle));
    }
}
