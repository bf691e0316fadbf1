// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.List;
import java.util.Map;
import org.kvorum.api.client.status.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the problems of one cluster service in the log output and as a service. One thread sets them. */
final class Problems implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

    private final String name;
    private final ServiceRegistration<?> service;
    private volatile List<String> current = List.of();

    Problems(BundleContext context, String name) {
        this.name = name;
        service = context.registerService(ProblemSource.class, this, FrameworkUtil.asDictionary(Map.of(NAME, name)));
    }

    void set(List<String> problems) {
        problems.stream()
                .filter(each -> !current.contains(each))
                .forEach(each -> LOG.atWarn()
                        .addKeyValue("service", name)
                        .addKeyValue("problem", each)
                        .log("a cluster service has a problem"));
        current = List.copyOf(problems);
    }

    @Override
    public List<String> problems() {
        return current;
    }

    void close() {
        service.unregister();
    }
}
