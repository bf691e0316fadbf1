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
import java.util.regex.Pattern;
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
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the cluster services that are configured but not active, and so cannot report their own problems: because the
 * configuration is invalid, or does not select exactly one client. Also reports the elections that are required, but
 * not configured.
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

    private static final Pattern ELECTION = Pattern.compile("=" + Pattern.quote(Campaign.CONDITION) + "([^)*]+)\\)");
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

    /** Creates the component. */
    @Activate
    public InactiveServices(BundleContext context, @Reference(name = "scr") ServiceComponentRuntime scr) {
        this.context = context;
        this.scr = scr;
    }

    /** Starts to poll, because SCR has no event for a failed activation. */
    @Activate
    void start() {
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
            var before = found;
            try {
                found = find();
            } catch (RuntimeException e) {
                found = Set.of(new Problem("inactive", "The cluster services cannot be checked: " + e + "."));
            }
            show(found.stream().filter(before::contains).collect(Collectors.toSet()));
        }
    }

    @Deactivate
    synchronized void close() {
        closed.countDown();
        show(Set.of());
    }

    private Set<Problem> find() {
        var bundles = Stream.of(context.getBundles())
                .filter(bundle -> KINDS.containsKey(String.valueOf(bundle.getSymbolicName()))
                        || !String.valueOf(bundle.getSymbolicName()).startsWith("org.kvorum."))
                .toArray(Bundle[]::new);
        var problems = new HashSet<Problem>();
        var configured = new HashSet<String>();
        var unconfigured = new HashSet<Problem>();
        for (var description : scr.getComponentDescriptionDTOs(bundles)) {
            for (var each : scr.getComponentConfigurationDTOs(description)) {
                var kind = KINDS.get(description.name);
                if (kind == null) {
                    missingElections(each).forEach(unconfigured::add);
                    continue;
                }
                var pid = String.valueOf(each.properties.get(Constants.SERVICE_PID));
                var given = String.valueOf(each.properties.getOrDefault("name", ""));
                var service = pid.equals(description.name) && given.isEmpty()
                        ? kind
                        : kind + "/" + (given.isEmpty() ? pid.substring(pid.indexOf('~') + 1) : given);
                configured.add(service);
                var state = Dependents.state(each, true);
                if (state == Dependent.State.FAILED || state == Dependent.State.WAITING) {
                    problems.add(new Problem(
                            service,
                            "The configuration " + pid + " has no effect: " + Dependents.reason(each, state, List.of())
                                    + "."));
                }
            }
        }
        unconfigured.removeIf(each -> configured.contains(each.service()));
        problems.addAll(unconfigured);
        return problems;
    }

    /** Returns the problems that a component has if the elections that it waits for are not configured. */
    private static Stream<Problem> missingElections(ComponentConfigurationDTO component) {
        return Stream.of(component.unsatisfiedReferences)
                .flatMap(each -> ELECTION.matcher(String.valueOf(each.target)).results())
                .map(match -> match.group(1))
                .map(name -> new Problem(
                        "election/" + name,
                        "The component " + component.description.name + " requires the election " + name
                                + ", in which this framework does not campaign. Create " + LeaderElection.PID + "-"
                                + name + ".cfg, correct the name, or disable the component."));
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
