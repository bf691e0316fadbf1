// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.checker.Violation;
import org.kvorum.checker.history.History;
import org.kvorum.checker.history.HistoryRecorder;
import org.kvorum.env.sim.Simulation;

/** A run of a scenario: one cluster, and after a disaster another one that is made of its remains. */
public final class Run {
    private static final int VIOLATIONS_MAX = 20;

    final Scenario scenario;
    final Sabotage sabotage;
    final Simulation simulation;
    final Trace trace;
    final Clock clock;
    final SimTarget target;
    final ClientApps applications = new ClientApps(this);

    /** All machines that the run has had. */
    final List<Machine> machines = new ArrayList<>();

    private final List<Violation> violations = new ArrayList<>();
    private History history = new HistoryRecorder().history();
    private boolean undecided;

    Run(Scenario scenario, Sabotage sabotage, boolean traced) {
        this.scenario = scenario;
        this.sabotage = sabotage;
        this.simulation = new Simulation(scenario.seed());
        this.trace = new Trace(simulation::nanos, traced);
        this.clock = new Clock(simulation::nanos);
        this.target = new SimTarget(this);
        simulation.setObserver(trace::step);
    }

    /** Runs the scenario. */
    public static Report of(Scenario scenario, Sabotage sabotage, boolean traced) {
        var run = new Run(scenario, sabotage, traced);
        try {
            World.live(run);
        } catch (IOException | RuntimeException | AssertionError e) {
            run.violation("simulator", World.stack(e));
        }
        return new Report(
                scenario,
                run.violations,
                run.undecided,
                run.history,
                run.trace.lines(),
                run.trace.hash(),
                run.trace.steps(),
                Duration.ofNanos(run.simulation.nanos()),
                run.trace.counts());
    }

    List<Violation> violations() {
        return violations;
    }

    boolean isClean() {
        return violations.isEmpty();
    }

    void violation(String checker, String message) {
        if (violations.size() < VIOLATIONS_MAX) {
            trace.add(() -> "VIOLATION " + checker + ": " + message);
            violations.add(new Violation(checker, message, 0, List.of()));
        }
    }

    /** Records a history with the findings of the checkers. */
    void judged(History checked, List<Violation> findings) {
        history = checked;
        for (var finding : findings) {
            if (org.kvorum.checker.HistoryChecker.isUndecided(finding)) {
                undecided = true;
            } else {
                violations.add(finding);
            }
        }
    }
}
