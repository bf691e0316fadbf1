// SPDX-License-Identifier: Apache-2.0
package example.cluster;

import java.util.List;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports each change of the live frameworks. */
@Component
public final class Roster {
    @Reference(target = "(kvorum.frameworks.count=*)", updated = "report")
    void report(Supplier<List<String>> frameworks) {
        Events.add("frameworks: " + String.join(" ", frameworks.get()));
    }
}
