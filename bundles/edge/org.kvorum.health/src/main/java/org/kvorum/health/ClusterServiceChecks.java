// SPDX-License-Identifier: Apache-2.0
package org.kvorum.health;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.kvorum.api.client.status.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Registers a health check for each cluster service. A problem is a warning, and affects no check of a member. */
@Component(
        service = {},
        immediate = true)
public final class ClusterServiceChecks {
    private final BundleContext context;
    private final Map<ProblemSource, ServiceRegistration<?>> checks = new ConcurrentHashMap<>();

    /** Creates the component; the services are bound afterwards. */
    @Activate
    public ClusterServiceChecks(BundleContext context) {
        this.context = context;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addService(ProblemSource problems, Map<String, ?> properties) {
        var name = "kvorum " + properties.get(ProblemSource.NAME);
        HealthCheck check = () -> {
            var now = problems.problems();
            return now.isEmpty()
                    ? new Result(Result.Status.OK, "ok")
                    : new Result(Result.Status.WARN, String.join(" ", now));
        };
        checks.put(
                problems,
                context.registerService(
                        HealthCheck.class,
                        check,
                        FrameworkUtil.asDictionary(Map.of(
                                HealthCheck.NAME, name, HealthCheck.MBEAN_NAME, name, HealthCheck.TAGS, new String[] {
                                    "kvorum", "cluster-services"
                                }))));
    }

    void removeService(ProblemSource problems) {
        Optional.ofNullable(checks.remove(problems)).ifPresent(ServiceRegistration::unregister);
    }
}
