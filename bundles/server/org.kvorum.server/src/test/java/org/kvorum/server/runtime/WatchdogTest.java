// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.MemberFault;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;

final class WatchdogTest {
    private final Simulation simulation = new Simulation(1);
    private final Environment environment = simulation.newEnvironment("member");
    private final Watchdog watchdog = new Watchdog(loop(), Duration.ofSeconds(5));
    private final List<Boolean> ineligible = new ArrayList<>();
    private long commit;
    private long applied;
    private boolean diskFails;
    private boolean differs;

    @BeforeEach
    void start() {
        watchdog.start(new Watchdog.Consensus(() -> commit, () -> applied, () -> differs, ineligible::add));
    }

    @Test
    void aLongTaskIsNoStallButAnEndlessOneIs() {
        var background = loop();
        var unused = watchdog.watch("background", background);
        // Behind the back of the watchdog, so that it runs no more tasks.
        background.close();

        run(590);
        assertThat(watchdog.fault()).isEmpty();
        run(20);
        assertThat(watchdog.fault())
                .contains(new MemberFault(false, "the thread background has not responded for 600 s"));
    }

    @Test
    void aDiskThatHangsForAnyTimeIsNoReasonForARestartAndHidesNone() {
        var writer = loop();
        var other = loop();
        var unused = watchdog.watch("commit", writer);
        watchdog.watchWriter("commit", writer);
        watchdog.watchDisk("the disk", writer, () -> {});
        watchdog.watchClosely("raft", other);

        writer.close();
        run(700);
        assertThat(watchdog.fault()).isPresent();
        assertThat(watchdog.livenessFault()).isEmpty();
        assertThat(ineligible).containsExactly(true);

        other.close();
        run(6);
        assertThat(watchdog.livenessFault().orElseThrow().reason()).contains("raft");
    }

    /** A start uses a loop for a short time, to ask the other members. */
    @Test
    void aLoopThatItsOwnerHasClosedIsNoStall() {
        watchdog.watch("names", loop()).close();

        run(700);
        assertThat(watchdog.fault()).isEmpty();
        assertThat(ineligible).isEmpty();
    }

    @Test
    void aDiskThatFailsIsNoticedWithoutARequestAndMayRecover() {
        watchdog.watchDisk("the disk", loop(), () -> {
            if (diskFails) {
                throw new IOException("Input/output error");
            }
        });
        run(60);
        assertThat(watchdog.fault()).isEmpty();

        diskFails = true;
        run(8);
        assertThat(watchdog.fault().orElseThrow().reason()).contains("the disk", "Input/output error");
        diskFails = false;
        run(3);
        assertThat(watchdog.fault()).isEmpty();
        assertThat(ineligible).containsExactly(true, false);
    }

    @Test
    void aMemberThatDoesNotApplyMustNotLeadButOneThatIsOnlyBehindMay() {
        commit = 1000;
        for (int i = 0; i < 10; i++) {
            applied++;
            run(3);
        }
        assertThat(ineligible).isEmpty();

        run(3);
        assertThat(ineligible).containsExactly(true);
        assertThat(watchdog.fault()).isEmpty();
    }

    @Test
    void aMemberWhoseDataDiffersMustNotLead() {
        differs = true;
        run(1);
        assertThat(ineligible).containsExactly(true);
    }

    @Test
    void corruptionLasts() {
        watchdog.corrupt(new IllegalStateException("page 7 is corrupt"));
        run(60);
        assertThat(watchdog.fault()).contains(new MemberFault(true, "page 7 is corrupt"));
        assertThat(ineligible).containsExactly(true);
    }

    private EventLoop loop() {
        return environment.newEventLoop("loop", failure -> {
            throw new AssertionError(failure);
        });
    }

    private void run(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }
}
