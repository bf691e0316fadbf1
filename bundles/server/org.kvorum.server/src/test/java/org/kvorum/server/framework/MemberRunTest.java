// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.server.LocalCluster;
import org.kvorum.server.RealParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.discovery.Discovery;
import org.kvorum.spi.discovery.DiscoveryRequest;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.storage.memory.MemoryEngine;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;

/** A member in a framework whose services appear and disappear. */
final class MemberRunTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final FakeFramework framework = new FakeFramework();
    private final List<Integer> exits = new CopyOnWriteArrayList<>();
    private final Mode mode = new Mode();
    private DiscoveredCluster initialMembers = new DiscoveredCluster("", "");
    private MemberSettings settings = new MemberSettings(Map.of());

    @BeforeEach
    void configure() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            initialMembers = new DiscoveredCluster("m=" + cluster.url("m"), "t");
            settings = cluster.config("m", "new");
        }
        framework.add(Discovery.class, mode, Map.of(Discovery.MODE, "static"));
    }

    private MemberRun begin() {
        return MemberRun.begin(framework.context(), RealParts.factories(), settings, exits::add);
    }

    private ServiceReference<StorageEngine> addEngine() {
        return framework.add(StorageEngine.class, new MemoryEngine(), Map.of());
    }

    @Test
    void aNewMemberStartsBesideOthersInTheDataDirectoryOfKaraf() throws Exception {
        framework.properties.put("karaf.data", directory.resolve("data").toString());
        for (var other : List.of("kvorum", "m")) {
            Files.createDirectories(directory.resolve("data/" + other + "/member/wal"));
        }
        try (var run = begin()) {
            addEngine();
            assertThat(exits).isEmpty();
            mode.answer(0).complete(initialMembers);
            await(() -> framework.count(KvorumMember.class) == 1);
            assertThat(run).isNotNull();
        }
    }

    @Test
    void theAnswerOfAClosedSearchStartsNoMember() {
        try (var run = begin()) {
            var engine = addEngine();
            var closed = mode.answer(0);
            framework.remove(engine);
            addEngine();

            closed.complete(new DiscoveredCluster("other=http://127.0.0.1:1", "t"));
            assertThat(exits).isEmpty();

            mode.answer(1).complete(initialMembers);
            await(() -> framework.count(KvorumMember.class) == 1);
            assertThat(run).isNotNull();
        }
        assertThat(framework.count(KvorumMember.class)).isZero();
        assertThat(exits).isEmpty();
    }

    @Test
    void theMemberIsRegisteredWithoutHoldingALock() throws Exception {
        try (var run = begin()) {
            var free = new CompletableFuture<Boolean>();
            framework.listen(KvorumMember.class, event -> {
                if (event.getType() == ServiceEvent.REGISTERED) {
                    free.complete(ends(CompletableFuture.runAsync(() -> run.reconfigure(settings))));
                }
            });
            addEngine();
            mode.answer(0).complete(initialMembers);

            assertThat(LocalCluster.get(free)).isTrue();
        }
    }

    private static boolean ends(CompletableFuture<Void> task) {
        try {
            task.get(1, TimeUnit.MINUTES);
            return true;
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            return false;
        }
    }

    @Test
    void aMemberThatStopsDuringItsRegistrationIsUnregistered() throws Exception {
        try (var run = begin()) {
            var engine = addEngine();
            var gone = new CompletableFuture<Void>();
            framework.listen(KvorumMember.class, event -> {
                if (event.getType() == ServiceEvent.REGISTERED) {
                    framework.remove(engine);
                } else {
                    gone.complete(null);
                }
            });
            mode.answer(0).complete(initialMembers);

            LocalCluster.get(gone);
            await(() -> framework.count(KvorumMember.class) == 0);
            assertThat(run).isNotNull();
        }
    }

    @Test
    void closeWaitsForAThreadThatIsAlreadyStoppingTheMember() throws Exception {
        var run = begin();
        var engine = addEngine();
        mode.answer(0).complete(initialMembers);
        await(() -> framework.count(KvorumMember.class) == 1);
        var closing = new Thread(run::close);
        var waits = new CompletableFuture<Boolean>();
        framework.listen(KvorumMember.class, event -> {
            closing.start();
            // It waits for a lock, or for the end of this thread if the registration was not complete yet.
            await(() -> closing.getState() == Thread.State.BLOCKED
                    || closing.getState() == Thread.State.WAITING
                    || !closing.isAlive());
            waits.complete(closing.isAlive());
        });

        framework.remove(engine);

        assertThat(LocalCluster.get(waits)).isTrue();
        closing.join();
    }

    /** A discovery that ignores its cancellation. */
    private static final class Mode implements Discovery {
        private final List<CompletableFuture<DiscoveredCluster>> answers = new CopyOnWriteArrayList<>();

        CompletableFuture<DiscoveredCluster> answer(int number) {
            await(() -> number < answers.size());
            return answers.get(number);
        }

        @Override
        public CompletableFuture<DiscoveredCluster> discover(DiscoveryRequest request) {
            var response = new CompletableFuture<DiscoveredCluster>() {
                @Override
                public boolean cancel(boolean mayInterruptIfRunning) {
                    return false;
                }
            };
            answers.add(response);
            return response;
        }
    }
}
