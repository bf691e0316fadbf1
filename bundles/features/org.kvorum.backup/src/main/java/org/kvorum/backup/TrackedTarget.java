// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * The service of a backup target. It is created only when it is used. When its bundle stops, its stores are closed:
 * their calls fail, and the backup looks up the target again. Thread-safe.
 */
final class TrackedTarget implements BackupTarget, AutoCloseable {
    private final BundleContext context;
    private final ServiceReference<BackupTarget> reference;
    private final String scheme;

    /** Weak, because their users close them without notice. Guarded by itself, as is {@link #closed}. */
    private final Set<ObjectStore> stores = Collections.newSetFromMap(new WeakHashMap<>());

    private final AtomicInteger uses = new AtomicInteger();
    private boolean closed;

    TrackedTarget(BundleContext context, ServiceReference<BackupTarget> reference) {
        this.context = context;
        this.reference = reference;
        this.scheme = String.valueOf(reference.getProperty(SCHEME));
    }

    @Override
    public String scheme() {
        return scheme;
    }

    @Override
    public ObjectStore open(String url, PluginContext member) {
        var target = context.getService(reference);
        if (target == null) {
            throw new IllegalArgumentException(
                    "the backup target for " + scheme + ":// has stopped, or cannot be created");
        }
        uses.incrementAndGet();
        var store = target.open(url, member);
        synchronized (stores) {
            stores.add(store);
            if (closed) {
                store.close();
            }
        }
        return store;
    }

    @Override
    public void close() {
        synchronized (stores) {
            closed = true;
            stores.forEach(ObjectStore::close);
        }
        for (int left = uses.getAndSet(0); left > 0; left--) {
            context.ungetService(reference);
        }
    }
}
