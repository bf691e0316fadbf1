// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.support.ComponentDescriptions;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;

/** Finds out whether plugins work, from the launcher, their bundles and their components. */
@Component
public final class PluginStates implements InstalledPlugins {
    private final BundleContext context;
    private final ServiceComponentRuntime components;

    /** Called by the framework. */
    @Activate
    public PluginStates(BundleContext context, @Reference(name = "components") ServiceComponentRuntime components) {
        this.context = context;
        this.components = components;
    }

    /**
     * Kvorum's launcher has a service with the jars of the plugin directories, and the problem of each or an empty
     * string.
     */
    @Override
    public List<Plugin> list() {
        var plugins = new ArrayList<Plugin>();
        for (ServiceReference<?> service : PlatformCommand.services(context, Supplier.class, "(kvorum.plugins=true)")) {
            var jars = (Map<?, ?>) ((Supplier<?>) context.getService(service)).get();
            context.ungetService(service);
            jars.forEach((jar, problem) -> plugins.add(plugin((Path) jar, problem.toString())));
        }
        return List.copyOf(plugins);
    }

    private Plugin plugin(Path jar, String problem) {
        var name = String.valueOf(jar.getFileName());
        var bundle = context.getBundle(jar.toUri().toString());
        if (bundle == null) {
            return problem.isEmpty()
                    ? new Plugin(
                            name, OptionalLong.empty(), State.UNINSTALLED, "a new copy of the jar installs it again")
                    : new Plugin(name, OptionalLong.empty(), State.FAILED, problem);
        }
        var id = OptionalLong.of(bundle.getBundleId());
        if (bundle.getState() != Bundle.ACTIVE) {
            return problem.isEmpty()
                    ? new Plugin(name, id, State.STOPPED, "'start " + bundle.getBundleId() + "' starts it")
                    : new Plugin(name, id, State.FAILED, problem);
        }
        if (!problem.isEmpty()) {
            return new Plugin(
                    name, id, State.OUTDATED, title(bundle) + " is running; the new jar was rejected: " + problem);
        }
        var problems = new StringBuilder(problems(bundle));
        var loaded = components.getComponentDescriptionDTOs(bundle).stream()
                .map(component -> component.name)
                .toList();
        ComponentDescriptions.problems(bundle, loaded)
                .forEach(each -> problems.append("; ").append(each));
        return new Plugin(
                name, id, problems.isEmpty() ? State.ACTIVE : State.FAILED, title(bundle) + problems + standby(bundle));
    }

    /** Returns why components of a bundle do not work, each after a semicolon. */
    String problems(Bundle bundle) {
        var text = new StringBuilder();
        for (var component : components.getComponentDescriptionDTOs(bundle)) {
            for (var instance : components.getComponentConfigurationDTOs(component)) {
                if (instance.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                    text.append("; " + component.name + " has failed: " + rootCause(instance.failure));
                } else if (instance.state == ComponentConfigurationDTO.SATISFIED && component.immediate) {
                    text.append("; " + component.name + " lacks its class or a method: see the log");
                }
                for (var missing : instance.unsatisfiedReferences) {
                    Stream.of(component.references)
                            .filter(reference -> reference.name.equals(missing.name))
                            // A cluster singleton waits for its condition on all members but one.
                            .filter(reference ->
                                    !reference.interfaceName.equals("org.osgi.service.condition.Condition"))
                            .forEach(reference -> text.append(
                                    "; " + component.name + " waits for the service " + reference.interfaceName));
                }
            }
        }
        return text.toString();
    }

    /** Names the components that wait for a condition, such as a cluster singleton on a member that does not lead. */
    private String standby(Bundle bundle) {
        var text = new StringBuilder();
        for (var component : components.getComponentDescriptionDTOs(bundle)) {
            components.getComponentConfigurationDTOs(component).stream()
                    .flatMap(instance -> Stream.of(instance.unsatisfiedReferences))
                    .filter(missing -> missing.name.equals("osgi.ds.satisfying.condition"))
                    .forEach(missing ->
                            text.append("; " + component.name + " waits for the condition " + missing.target));
        }
        return text.toString();
    }

    /** Returns why components have failed with their configurations, by PID. */
    Map<String, String> rejectedConfigurations(Bundle bundle) {
        var reasons = new TreeMap<String, String>();
        for (var component : components.getComponentDescriptionDTOs(bundle)) {
            for (var instance : components.getComponentConfigurationDTOs(component)) {
                var pid = instance.properties.get(Constants.SERVICE_PID);
                if (pid != null && instance.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                    reasons.put(pid.toString(), rootCause(instance.failure));
                }
            }
        }
        return reasons;
    }

    private static String rootCause(String trace) {
        var causes = trace.split("\nCaused by: ", -1);
        return causes[causes.length - 1].lines().findFirst().orElse("");
    }

    static String title(Bundle bundle) {
        return bundle.getSymbolicName() + " " + bundle.getVersion();
    }
}
