// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.LoggerFactory;

/** Registers a tracer for each member whose settings ask for one. */
@Component(
        service = {},
        immediate = true)
public final class Tracers {
    private final BundleContext context;
    private final Map<MemberDefinition, Runnable> removals = new ConcurrentHashMap<>();

    /** Called by the framework. */
    @Activate
    public Tracers(BundleContext context) {
        this.context = context;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addMember(MemberDefinition member) {
        var settings = member.current();
        if (settings.get(Setting.ENABLE_DISTRIBUTED_TRACING)) {
            var address = settings.get(Setting.DISTRIBUTED_TRACING_ADDRESS);
            CollectorAddress collector;
            try {
                collector = CollectorAddress.parse(address);
            } catch (IllegalArgumentException e) {
                // As in etcd, the member runs anyway.
                LoggerFactory.getLogger(Tracers.class)
                        .atError()
                        .addKeyValue("address", address)
                        .addKeyValue("error", e.getMessage())
                        .log("invalid --distributed-tracing-address; no traces are sent");
                return;
            }
            var tracer = OtlpTracer.open(settings, collector);
            var service = context.registerService(
                    Tracer.class,
                    tracer,
                    FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, settings.get(Setting.NAME))));
            removals.put(member, () -> {
                service.unregister();
                tracer.close();
            });
        }
    }

    void removeMember(MemberDefinition member) {
        var removal = removals.remove(member);
        if (removal != null) {
            removal.run();
        }
    }
}
