// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the cluster services that are configured but not active, and so cannot report their own problems: because the
 * configuration is invalid, or does not select exactly one client.
 */
@Component(
        service = {},
        immediate = true)
public final class InactiveServices {
    private static final Logger LOG = LoggerFactory.getLogger(InactiveServices.class);

    /** The start of the property {@code kvorum.problems}, by the name of the component and of its bundle. */
    private static final Map<String, String> KINDS = Map.of(
            LeaderElection.PID,
            "election",
            "org.kvorum.sharedconfig",
            "sharedconfig",
            "org.kvorum.frameworks",
            "frameworks",
            "org.kvorum.remoteservices",
            "remoteservices");

    private static final long POLL_SECONDS = 2;

    private final BundleContext context;
    private final ServiceComponentRuntime scr;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Map<Problem, ServiceRegistration<?>> reported = new HashMap<>();
    private Set<Problem> found = Set.of();

    private record Problem(String service, String text) implements Supplier<List<String>> {
        @Override
        public List<String> get() {
            return List.of(text);
        }
    }

    /** Starts to poll, because SCR has no event for a failed activation. */
    @Activate
    public InactiveServices(BundleContext context, @Reference(name = "scr") ServiceComponentRuntime scr) {
        this.context = context;
        this.scr = scr;
        Tasks.start("inactive", this::run);
    }

    private void run() {
        try {
            do {
                poll();
            } while (!closed.await(POLL_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A problem counts when two polls have found it, because a client may still be starting. */
    private synchronized void poll() {
        if (closed.getCount() > 0) {
            try {
                var before = found;
                found = find();
                show(found.stream().filter(before::contains).collect(Collectors.toSet()));
            } catch (RuntimeException e) {
                LOG.atDebug().setCause(e).log("failed to read the state of the cluster services; retrying");
            }
        }
    }

    @Deactivate
    synchronized void close() {
        closed.countDown();
        show(Set.of());
    }

    private Set<Problem> find() {
        var bundles = Stream.of(context.getBundles())
                .filter(bundle -> KINDS.containsKey(String.valueOf(bundle.getSymbolicName())))
                .toArray(Bundle[]::new);
        var problems = new HashSet<Problem>();
        for (var description : scr.getComponentDescriptionDTOs(bundles)) {
            var kind = KINDS.get(description.name);
            if (kind != null) {
                for (var each : scr.getComponentConfigurationDTOs(description)) {
                    var state = Dependents.state(each, true);
                    if (state == Dependent.State.FAILED || state == Dependent.State.WAITING) {
                        var pid = String.valueOf(each.properties.get(Constants.SERVICE_PID));
                        var given = String.valueOf(each.properties.getOrDefault("name", ""));
                        var name = pid.equals(description.name)
                                ? ""
                                : "/" + (given.isEmpty() ? pid.substring(pid.indexOf('~') + 1) : given);
                        problems.add(new Problem(
                                kind + name,
                                "The configuration " + pid + " has no effect: "
                                        + Dependents.reason(each, state, List.of()) + "."));
                    }
                }
            }
        }
        return problems;
    }

    private void show(Set<Problem> problems) {
        reported.forEach((problem, service) -> {
            if (!problems.contains(problem)) {
                service.unregister();
            }
        });
        reported.keySet().retainAll(problems);
        for (var problem : problems) {
            if (!reported.containsKey(problem)) {
                LOG.atWarn().addKeyValue("problem", problem.text()).log("a cluster service is not active");
                reported.put(
                        problem,
                        context.registerService(
                                Supplier.class,
                                problem,
                                FrameworkUtil.asDictionary(Map.of(Problems.PROPERTY, problem.service()))));
            }
        }
    }
}
