// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Finds out what became of the components that use a configuration. One object serves one pass. */
final class ConfiguredComponents {
    private final ServiceComponentRuntime scr;
    private final Set<String> configured = new HashSet<>();
    private final Map<String, List<ComponentDescriptionDTO>> byPid = new HashMap<>();

    /**
     * The components that do not run with a configuration.
     *
     * @param outdated the names of those that have not received it
     * @param failed those that have received it, and whose activation has failed
     */
    record Findings(List<String> outdated, List<ComponentDescriptionDTO> failed) {}

    /** The PIDs are those of all configurations of the framework. */
    ConfiguredComponents(ServiceComponentRuntime scr, Set<String> pids) {
        this.scr = scr;
        pids.forEach(pid -> configured.add(declaredPid(pid)));
        for (var component : scr.getComponentDescriptionDTOs()) {
            // A component factory does not show its configuration.
            if (!component.configurationPolicy.equals("ignore")
                    && component.factory == null
                    && component.bundle.state != Bundle.STOPPING) {
                for (var pid : component.configurationPid) {
                    byPid.computeIfAbsent(pid, _ -> new ArrayList<>()).add(component);
                }
            }
        }
    }

    private static String declaredPid(String pid) {
        return pid.split("~", 2)[0];
    }

    /** Compares stamps and not values, because plugins and other PIDs of a component may change the values. */
    Findings check(String pid, Object stamp) {
        var findings = new Findings(new ArrayList<>(), new ArrayList<>());
        for (var component : byPid.getOrDefault(declaredPid(pid), List.of())) {
            var instances = scr.getComponentConfigurationDTOs(component).stream()
                    .filter(each -> each.state != ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION)
                    .toList();
            var current = instances.stream()
                    .filter(each -> stamp.equals(each.properties.get(OwnConfigurations.STAMP + pid)))
                    .toList();
            boolean expected = !instances.isEmpty() || configured.containsAll(List.of(component.configurationPid));
            if (current.isEmpty() && expected && scr.isComponentEnabled(component)) {
                findings.outdated().add(component.name);
            } else if (current.stream().anyMatch(each -> each.state == ComponentConfigurationDTO.FAILED_ACTIVATION)) {
                findings.failed().add(component);
            }
        }
        return findings;
    }

    /** Returns the names of the components that have any shared version of a configuration. */
    List<String> withSharedVersion(String pid) {
        return byPid.getOrDefault(declaredPid(pid), List.of()).stream()
                .filter(component -> scr.getComponentConfigurationDTOs(component).stream()
                        .anyMatch(each -> each.properties.containsKey(OwnConfigurations.STAMP + pid)))
                .map(component -> component.name)
                .toList();
    }

    /** Does not wait for the component. */
    void restart(ComponentDescriptionDTO component) {
        scr.disableComponent(component).onResolve(() -> scr.enableComponent(component));
    }
}
