// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;

/** The enabled components that have a mandatory reference whose target names one condition. Not thread-safe. */
final class Singletons {
    /** That of several components is the first that one of them has. */
    enum Readiness {
        FAILED,
        /** It is satisfied and immediate, but not active. */
        ACTIVATING,
        /** It would not run even with the condition. */
        BLOCKED,
        /** It lacks only the condition, or the services of other singletons. */
        WAITING,
        /** It is active, or waits for the first use of its service. */
        RUNNING
    }

    /** The detail tells an operator what does not run, and why. */
    record Finding(Readiness readiness, String detail) {}

    private final BundleContext context;
    private final ServiceComponentRuntime scr;
    private final String id;

    /** The bundles in which a scan has found a singleton. */
    private final Set<Bundle> bundles = new HashSet<>();

    Singletons(BundleContext context, ServiceComponentRuntime scr, String id) {
        this.context = context;
        this.scr = scr;
        this.id = id;
    }

    /** A bundle that stops deactivates its components on its own thread, and no longer listens for the condition. */
    boolean isStopping() {
        return bundles.stream().anyMatch(bundle -> bundle.getState() == Bundle.STOPPING);
    }

    /** Returns the finding of the component that is least ready. */
    Finding scan() {
        bundles.removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        try {
            return findings()
                    .min(Comparator.comparing(Finding::readiness).thenComparing(Finding::detail))
                    .orElse(new Finding(Readiness.BLOCKED, "No component requires " + id + ". Start its bundle."));
        } catch (RuntimeException e) {
            return new Finding(Readiness.BLOCKED, "The components cannot be checked: " + e + ".");
        }
    }

    private Stream<Finding> findings() {
        var found = new ArrayList<Finding>();
        var configured = new ArrayList<ComponentConfigurationDTO>();
        var provided = new HashSet<String>();
        for (var type : scr.getComponentDescriptionDTOs()) {
            var all = scr.getComponentConfigurationDTOs(type);
            var own = all.stream()
                    .filter(each -> isSingleton(type, each.properties))
                    .toList();
            if ((all.isEmpty() ? isSingleton(type, type.properties) : !own.isEmpty()) && scr.isComponentEnabled(type)) {
                Stream.ofNullable(context.getBundle(type.bundle.id)).forEach(bundles::add);
                provided.addAll(List.of(type.serviceInterfaces));
                if (type.factory != null) {
                    found.add(checkFactory(type));
                } else if (!configured.addAll(own)) {
                    found.add(new Finding(Readiness.BLOCKED, "The component " + type.name + " has no configuration."));
                }
            }
        }
        return Stream.concat(found.stream(), configured.stream().map(each -> check(each, provided)));
    }

    /** Only its service shows the state of a component factory. Its instances belong to their creator. */
    private Finding checkFactory(ComponentDescriptionDTO type) {
        boolean registered = Stream.ofNullable(context.getBundle(type.bundle.id))
                .flatMap(bundle -> Stream.ofNullable(bundle.getRegisteredServices()))
                .flatMap(Stream::of)
                .anyMatch(each -> type.name.equals(each.getProperty("component.name"))
                        && each.getProperty("component.factory") != null);
        return registered
                ? new Finding(Readiness.RUNNING, "")
                : new Finding(Readiness.WAITING, "The component factory " + type.name + " is not satisfied.");
    }

    private boolean isSingleton(ComponentDescriptionDTO type, Map<String, Object> properties) {
        return Stream.of(type.references).anyMatch(each -> isCondition(each, properties));
    }

    private boolean isCondition(ReferenceDTO reference, Map<String, Object> properties) {
        var target = String.valueOf(properties.getOrDefault(reference.name + ".target", reference.target));
        return reference.cardinality.startsWith("1") && target.contains("=" + id + ")");
    }

    private Finding check(ComponentConfigurationDTO component, Set<String> provided) {
        var type = component.description;
        boolean blocked = Stream.of(type.references)
                .filter(each -> missing(component).contains(each.name))
                .anyMatch(each -> !isCondition(each, component.properties) && !provided.contains(each.interfaceName));
        var readiness = switch (component.state) {
            case ComponentConfigurationDTO.ACTIVE -> Readiness.RUNNING;
            case ComponentConfigurationDTO.SATISFIED -> type.immediate ? Readiness.ACTIVATING : Readiness.RUNNING;
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> Readiness.FAILED;
            default -> blocked ? Readiness.BLOCKED : Readiness.WAITING;
        };
        var detail = "The component " + type.name + " does not run in this framework: " + reason(component) + ".";
        return new Finding(readiness, readiness == Readiness.RUNNING ? "" : detail);
    }

    private static List<String> missing(ComponentConfigurationDTO component) {
        return Stream.of(component.unsatisfiedReferences).map(each -> each.name).toList();
    }

    /** Returns why a component is not active. Of a stack trace, it takes the first line of the innermost cause. */
    static String reason(ComponentConfigurationDTO component) {
        if (component.failure != null) {
            var cause = component.failure.replaceFirst("(?s)^.*\nCaused by: ", "");
            return "its activation has failed with " + cause.lines().findFirst().orElse("");
        }
        var missing = missing(component);
        return missing.isEmpty() ? "its activation has not finished" : "it lacks the references " + missing;
    }
}
