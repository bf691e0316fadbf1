// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

final class MemberDefinitionsTest {
    private final MemberDefinitions members = new MemberDefinitions(framework());
    private final List<String> done = new ArrayList<>();

    /** Runs while the settings are registered. */
    private Runnable starting = () -> {};

    /** Runs when a change is announced. */
    private Runnable telling = () -> done.add("setProperties");

    @Test
    void membersCanBeReadWhileOneStarts() {
        starting = () -> assertThat(CompletableFuture.supplyAsync(members::names))
                .succeedsWithin(2, TimeUnit.MINUTES)
                .isEqualTo(List.of("n1"));

        members.define(Map.of("name", "n1"));
    }

    @Test
    void aMemberThatIsWithdrawnDuringItsStartStops() {
        starting = () -> members.withdraw("n1");

        members.define(Map.of("name", "n1"));

        assertThat(done).containsExactly("unregister");
        assertThat(members.names()).isEmpty();
    }

    @Test
    void aChangeDuringTheStartIsAnnouncedAfterwards() {
        starting = () -> members.change("n1", Map.of("log-level", "debug"));

        members.define(Map.of("name", "n1"));

        assertThat(done).containsExactly("setProperties");
    }

    @Test
    void aChangeOfAMemberThatIsBeingWithdrawnIsNotAnnounced() {
        telling = () -> {
            throw new IllegalStateException("unregistered");
        };
        members.define(Map.of("name", "n1"));

        var change = members.change("n1", Map.of("log-level", "debug"));

        assertThat(change.applied()).containsExactly("log-level");
    }

    @Test
    void aMemberThatCannotBeRegisteredIsRemoved() {
        starting = () -> {
            throw new IllegalStateException("stopping");
        };

        assertThatThrownBy(() -> members.define(Map.of("name", "n1"))).hasMessage("stopping");

        assertThat(members.names()).isEmpty();
    }

    @Test
    void propertiesOfTheFrameworkAreReadLikeFlags() {
        var properties = Map.of(
                "kvorum.config.name", "n1",
                "kvorum.config.initial-advertise-peer-urls", "http://127.0.0.1:1",
                "kvorum.config.corrupt-check-time", "5m");
        var given = (BundleContext) Proxy.newProxyInstance(
                BundleContext.class.getClassLoader(),
                new Class<?>[] {BundleContext.class},
                (self, method, arguments) -> method.getName().equals("getProperty")
                        ? properties.get(arguments[0])
                        : fake(ServiceRegistration.class, name -> null));

        var settings = new MemberDefinitions(given).get("n1").orElseThrow();

        assertThat(settings.text(Setting.INITIAL_CLUSTER)).isEqualTo("n1=http://127.0.0.1:1");
        assertThat(settings.text(Setting.DATA_DIR)).isEqualTo("n1.etcd");
        assertThat(settings.get(Setting.CORRUPT_CHECK_TIME)).isEqualTo(Duration.ofMinutes(5));
    }

    /** A framework that was started without a member. */
    private BundleContext framework() {
        var registration = fake(ServiceRegistration.class, method -> {
            if (method.equals("setProperties")) {
                telling.run();
            } else {
                done.add(method);
            }
            return null;
        });
        return fake(BundleContext.class, method -> {
            if (method.equals("registerService")) {
                starting.run();
                return registration;
            }
            return null;
        });
    }

    private static <T> T fake(Class<T> type, Function<String, @Nullable Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> answers.apply(method.getName())));
    }
}
