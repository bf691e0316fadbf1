// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Reports the cluster services that are configured but not active, and so cannot report their own problems: because the
 * configuration is invalid, or does not select exactly one client. Also reports the elections that are required, but
 * not configured.
 */
@Component(
        service = {},
        immediate = true)
public final class InactiveServices {
    /** The names of the components. */
    private static final Pattern SERVICE =
            Pattern.compile("org\\.kvorum\\.(leader|sharedconfig|frameworks|remoteservices)");

    private static final Pattern ELECTION = Pattern.compile("=" + Pattern.quote(Campaign.CONDITION) + "([^)*]+)\\)");

    private final BundleContext context;
    private final ServiceComponentRuntime scr;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** These maps are by the name of the service, and guarded by this. */
    private final Map<String, Problems> reported = new HashMap<>();

    private Map<String, String> found = Map.of();
    private List<ComponentDescriptionDTO> services = List.of();

    /** Other components are read only after a change. At the latest, SCR reports it in {@code service.changecount}. */
    private final AtomicBoolean changed = new AtomicBoolean(true);

    private final AllServiceListener serviceListener = event -> changed.set(true);
    private final BundleListener bundleListener = event -> changed.set(true);

    /** Creates the component. */
    @Activate
    public InactiveServices(BundleContext context, @Reference(name = "scr") ServiceComponentRuntime scr) {
        this.context = context;
        this.scr = scr;
    }

    /** Starts to poll, because SCR has no event for a failed activation. */
    @Activate
    void start() {
        context.addServiceListener(serviceListener);
        context.addBundleListener(bundleListener);
        var _ = Tasks.start("inactive", () -> {
            while (!Tasks.await(closed, Duration.ofSeconds(2))) {
                poll();
            }
        });
    }

    /** A problem counts when two polls have found it, because a client may still be starting. */
    private synchronized void poll() {
        var before = found;
        try {
            found = closed.isDone() ? Map.of() : find();
        } catch (RuntimeException e) {
            found = Map.of("inactive", "The cluster services cannot be checked: " + e + ".");
        }
        reported.entrySet().stream()
                .filter(each -> !found.containsKey(each.getKey()))
                .forEach(each -> each.getValue().close());
        reported.keySet().retainAll(found.keySet());
        found.forEach((service, problem) -> {
            if (problem.equals(before.get(service))) {
                reported.computeIfAbsent(service, name -> new Problems(context, name))
                        .set(List.of(problem));
            }
        });
    }

    @Deactivate
    void close() {
        closed.complete(true);
        context.removeServiceListener(serviceListener);
        context.removeBundleListener(bundleListener);
        poll();
    }

    private Map<String, String> find() {
        // An empty text marks a service that is configured and has no problem.
        var problems = new HashMap<String, String>();
        var types = changed.getAndSet(false) || !found.isEmpty() ? scr.getComponentDescriptionDTOs() : services;
        services = types.stream()
                .filter(type -> SERVICE.matcher(type.name).matches())
                .toList();
        for (var type : types) {
            for (var each : scr.getComponentConfigurationDTOs(type)) {
                if (SERVICE.matcher(type.name).matches()) {
                    var pid = String.valueOf(each.properties.get("service.pid"));
                    var problem = "The configuration " + pid + " has no effect: " + Singletons.reason(each) + ".";
                    boolean inactive = each.failure != null || each.unsatisfiedReferences.length > 0;
                    problems.put(service(each, pid), inactive ? problem : "");
                }
                Stream.of(each.unsatisfiedReferences)
                        .flatMap(reference -> ELECTION.matcher(String.valueOf(reference.target))
                                .results())
                        .map(match -> match.group(1))
                        .forEach(name -> problems.putIfAbsent("election/" + name, unconfigured(type.name, name)));
            }
        }
        problems.values().removeIf(String::isEmpty);
        return problems;
    }

    /** Returns the name under which the service reports its problems while it is active. */
    private static String service(ComponentConfigurationDTO component, String pid) {
        var kind = component.description.name.replace("org.kvorum.", "").replace("leader", "election");
        var given = String.valueOf(component.properties.getOrDefault("name", ""));
        var name = given.isEmpty() ? pid.substring(pid.indexOf('~') + 1) : given;
        return name.equals(component.description.name) ? kind : kind + "/" + name;
    }

    private static String unconfigured(String component, String election) {
        return "The component " + component + " requires the election " + election + ", in which this framework does"
                + " not campaign. Create " + LeaderElection.PID + "-" + election + ".cfg, or correct the name.";
    }
}
