// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.plugins;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.kvorum.support.ComponentDescriptions;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/**
 * Finds the components of a bundle that could not be created; the bundle itself is active nevertheless. Uses
 * reflection, because the launcher and the bundles may load the classes of the components runtime twice.
 */
final class FailedComponents {
    private static final String RUNTIME = "org.osgi.service.component.runtime.ServiceComponentRuntime";
    private static final int SATISFIED = 4;
    private static final int FAILED_ACTIVATION = 16;

    private FailedComponents() {}

    /** Returns a text for each component, with its name and the reason. */
    static List<String> of(Bundle bundle, BundleContext context) {
        try {
            var found = context.getAllServiceReferences(RUNTIME, null);
            if (found == null) {
                return List.of();
            }
            try {
                return of(bundle, found[0].getBundle().loadClass(RUNTIME), context.getService(found[0]));
            } finally {
                context.ungetService(found[0]);
            }
        } catch (InvalidSyntaxException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot query the Service Component Runtime", e);
        }
    }

    private static List<String> of(Bundle bundle, Class<?> type, Object runtime) throws ReflectiveOperationException {
        var failures = new ArrayList<String>();
        Object bundles = new Bundle[] {bundle};
        var descriptions = type.getMethod("getComponentDescriptionDTOs", Bundle[].class);
        var loaded = new ArrayList<String>();
        for (var component : (Collection<?>) descriptions.invoke(runtime, bundles)) {
            loaded.add(field(component, "name").toString());
            var instances = type.getMethod("getComponentConfigurationDTOs", component.getClass());
            for (var instance : (Collection<?>) instances.invoke(runtime, component)) {
                var state = field(instance, "state");
                if (state.equals(FAILED_ACTIVATION)) {
                    var causes = field(instance, "failure").toString().split("\nCaused by: ", -1);
                    failures.add(field(component, "name") + ": "
                            + causes[causes.length - 1].split("\n", 2)[0]);
                } else if (state.equals(SATISFIED)
                        && field(component, "immediate").equals(true)) {
                    failures.add(field(component, "name") + ": it lacks its class or a method");
                }
            }
        }
        failures.addAll(ComponentDescriptions.problems(bundle, loaded));
        return failures;
    }

    private static Object field(Object record, String name) throws ReflectiveOperationException {
        return record.getClass().getField(name).get(record);
    }
}
