// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.cluster.MemberDiscoveryRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.osgi.framework.ServiceReference;

/** Discovery services that appear and disappear during a search. */
final class TrackedDiscoveryTest {
    private final FakeFramework framework = new FakeFramework();
    private final EventLoop loop = new SystemEnvironment().newEventLoop("test", failure -> {});
    private final TrackedDiscovery search = search("");

    private TrackedDiscovery search(String mode) {
        return new TrackedDiscovery(
                framework.context(),
                new MemberDiscoveryRequest(
                        new MemberSettings(Map.of("discovery-mode", mode)), loop, (self, token) -> 1));
    }

    @AfterEach
    void stop() {
        loop.close();
    }

    @Test
    void aServiceThatWasNotAskedMayDisappear() {
        var result = search.begin();
        var asked = new Mode();
        asked.comeIn(framework);
        var other = new Mode();
        var reference = other.comeIn(framework);

        framework.remove(reference);

        assertThat(other.answers).isEmpty();
        assertThat(search.hasBegun()).isTrue();
        asked.respond();
        assertThat(result).isCompleted();
    }

    @Test
    void asksAnotherAvailableServiceWhenTheAskedOneDisappears() {
        var result = search.begin();
        var first = new Mode();
        var reference = first.comeIn(framework);
        var second = new Mode();
        second.comeIn(framework);

        framework.remove(reference);

        assertThat(first.answers).singleElement().matches(CompletableFuture::isCancelled);
        second.respond();
        assertThat(result).isCompleted();
    }

    @Test
    void asksTheNextServiceWhenTheAskedOneDisappears() {
        var result = search.begin();
        framework.remove(new Mode().comeIn(framework));
        assertThat(search.hasBegun()).isFalse();
        var next = new Mode();
        next.comeIn(framework);

        next.respond();

        assertThat(result.join().initialCluster()).isEqualTo("m=http://h:1");
    }

    @Test
    void asksNoServiceAfterACancellation() {
        var result = search.begin();
        var first = new Mode();
        first.comeIn(framework);
        var second = new Mode();
        second.comeIn(framework);

        result.cancel(false);

        assertThat(first.answers).singleElement().matches(CompletableFuture::isCancelled);
        assertThat(second.answers).isEmpty();
    }

    @Test
    void reportsAServiceThatThrows() {
        var result = search.begin();
        var bug = new NoClassDefFoundError("org/oracle/Client");
        Discovery faulty = request -> {
            throw bug;
        };

        framework.add(Discovery.class, faulty, Map.of(Discovery.MODE, "static"));

        assertThat(result.handle((cluster, failure) -> failure).join()).isSameAs(bug);
        assertThat(search.hasBegun()).isTrue();
    }

    @Test
    void theNameOfTheModeIsNotAPattern() {
        for (var name : new String[] {"*", "stat*", ")(a=b", "(static)"}) {
            var other = search(name);
            var result = other.begin();
            new Mode().comeIn(framework);
            assertThat(other.hasBegun()).as(name).isFalse();
            result.cancel(false);
        }
    }

    private static final class Mode implements Discovery {
        private final List<CompletableFuture<DiscoveredCluster>> answers = new ArrayList<>();

        ServiceReference<Discovery> comeIn(FakeFramework framework) {
            return framework.add(Discovery.class, this, Map.of(Discovery.MODE, "static"));
        }

        void respond() {
            answers.get(0).complete(new DiscoveredCluster("m=http://h:1", "t"));
        }

        @Override
        public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
            var response = new CompletableFuture<DiscoveredCluster>();
            answers.add(response);
            return response;
        }
    }
}
