// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.backup.file.FileTarget;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.text.Url;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup in OSGi. It tracks the targets, which come and go with their bundles, and modifies its service when one is
 * added: a member may be waiting for it. Thread-safe.
 */
@Component(
        service = {},
        immediate = true)
public final class BackupComponent extends Backups {
    private static final Logger LOG = LoggerFactory.getLogger(BackupComponent.class);

    // A tracker shows a service only after its callback, in which a member may already start.
    private final List<TrackedTarget> targets = new CopyOnWriteArrayList<>();
    private @Nullable Targets tracker;

    /** Called by the framework. */
    public BackupComponent() {}

    @Activate
    void activate(BundleContext context) {
        tracker = new Targets(context, context.registerService(MemberExtensionFactory.class, this, null));
        tracker.open();
    }

    /** The members stop first, and still write their last entries. */
    @Deactivate
    void deactivate() {
        if (tracker != null) {
            tracker.registration.unregister();
            tracker.close();
        }
    }

    @Override
    public boolean isReady(MemberSettings settings) {
        return schemes().contains(schemeOf(settings));
    }

    @Override
    public void warnOfMissing(MemberSettings settings) {
        LOG.atWarn()
                .addKeyValue("backup-scheme", schemeOf(settings))
                .addKeyValue("installed-backup-schemes", schemes())
                .log("waiting for a bundle that provides the target of --backup-to");
    }

    private static String schemeOf(MemberSettings settings) {
        return Url.parse(settings.get(Setting.BACKUP_TO)).scheme();
    }

    private List<String> schemes() {
        return Stream.concat(targets.stream().map(TrackedTarget::scheme), Stream.of(FileTarget.FILE))
                .sorted()
                .toList();
    }

    @Override
    List<BackupTarget> plugins(PartSource parts) {
        return List.copyOf(targets);
    }

    private final class Targets extends ServiceTracker<BackupTarget, TrackedTarget> {
        private final ServiceRegistration<?> registration;

        Targets(BundleContext bundle, ServiceRegistration<?> registration) {
            super(bundle, BackupTarget.class, null);
            this.registration = registration;
        }

        @Override
        public TrackedTarget addingService(ServiceReference<BackupTarget> reference) {
            var target = new TrackedTarget(context, reference);
            targets.add(target);
            registration.setProperties(FrameworkUtil.asDictionary(Map.of(BackupTarget.SCHEME, schemes())));
            return target;
        }

        @Override
        public void removedService(ServiceReference<BackupTarget> reference, TrackedTarget target) {
            targets.remove(target);
            target.close();
        }
    }
}
