// SPDX-License-Identifier: Apache-2.0
package org.kvorum.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.status.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

final class ClusterServiceChecksTest {
    @Test
    void aCheckFollowsTheProblemsOfItsService() {
        var registered = new ArrayList<HealthCheck>();
        var checks = new ClusterServiceChecks(fake(BundleContext.class, (context, register, arguments) -> {
            var properties = (Dictionary<?, ?>) arguments[2];
            assertThat(properties.get(HealthCheck.NAME)).isEqualTo("kvorum election/jobs");
            assertThat((String[]) properties.get(HealthCheck.TAGS)).containsExactly("kvorum", "cluster-services");
            var check = (HealthCheck) arguments[1];
            registered.add(check);
            return fake(ServiceRegistration.class, (registration, unregister, none) -> registered.remove(check));
        }));
        var problems = new ArrayList<String>();
        ProblemSource service = () -> problems;

        checks.addService(service, Map.of("kvorum.problems", "election/jobs"));
        assertThat(registered.get(0).execute().getStatus()).isEqualTo(Result.Status.OK);

        problems.add("The component x runs nowhere.");
        var result = registered.get(0).execute();
        assertThat(result.getStatus()).isEqualTo(Result.Status.WARN);
        assertThat(result.toString()).contains(problems);

        checks.removeService(service);
        assertThat(registered).isEmpty();
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
