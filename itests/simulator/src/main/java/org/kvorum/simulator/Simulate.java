// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.checker.history.HistoryPage;
import org.kvorum.env.system.SystemEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The program: repeats a seed, or runs new seeds for hours. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description =
                "Runs clusters of Kvorum's production bundles in one thread and in virtual time, with random faults from a seed.")
public final class Simulate implements Callable<Integer> {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);
    private static final long NANOS_PER_HOUR = 3_600_000_000_000L;
    private static final int INCOMPLETE = 3;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--seed", description = "Run this seed with its whole trace, and nothing else.")
    private @Nullable Long seed;

    @Option(names = "--from", description = "The first of a row of seeds; by default the time chooses it.")
    private @Nullable Long from;

    @Option(names = "--count", description = "How many seeds to run; by default as many as the hours allow.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--hours", description = "How long to run, in hours of real time; may be a fraction.")
    private double hours = 1;

    @Option(names = "--keep-going", description = "Do not stop at the first seed that fails.")
    private boolean keepGoing;

    @Option(names = "--quiet", description = "With --seed: without the trace.")
    private boolean quiet;

    @Option(names = "--repair", description = "Members have --auto-repair; their data is corrupt, and nobody helps.")
    private boolean repair;

    @Option(
            names = "--backup",
            description = "Members back up to a faulty target, and random points in time are restored.")
    private boolean backup;

    @Option(names = "--client", description = "Applications use the Java client, over connections with faults.")
    private boolean client;

    @Option(
            names = "--operator",
            description =
                    "Search sequences of operator actions instead of faults; with --backup, those for the backup.")
    private boolean operator;

    @Option(
            names = "--depth",
            description = "With --operator: run all sequences of up to this many actions, in an order that"
                    + " --from selects. The exit status is 3 if the search is incomplete.")
    private int depth;

    @Option(names = "--length", description = "With --operator, without --depth: the length of the random sequences.")
    private int length = 12;

    @Option(names = "--actions", split = ",", description = "With --operator: run only this sequence.")
    private List<String> actions = new ArrayList<>();

    private final Environment environment = new SystemEnvironment();

    private Simulate() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Simulate()).execute(arguments));
    }

    /** Writes a line to standard output, for a program or a test. */
    static void say(String line) {
        var out = new CommandLine(new Simulate()).getOut();
        out.println(line);
        out.flush();
    }

    @Override
    public Integer call() {
        var out = Objects.requireNonNull(spec).commandLine().getOut();
        if (operator) {
            return search(backup ? new BackupSearch() : new OperatorSearch(), out);
        }
        return seed == null ? many(out) : one(seed, out);
    }

    private int search(Search search, PrintWriter out) {
        long first = from == null ? environment.clock().millis() : from;
        boolean exhaustive = actions.isEmpty() && 0 < depth;
        var listed = actions.isEmpty() ? search.shuffled(first, depth) : List.of(actions);
        var sequences = listed.isEmpty() ? search.random(first, length).iterator() : listed.iterator();
        var unit = exhaustive ? " of " + listed.size() + " sequences" : " sequences";
        long end = environment.ticker().nanos() + (long) (hours * NANOS_PER_HOUR);
        long nextLine = environment.ticker().nanos() + PROGRESS_INTERVAL.toNanos();
        var failures = new HashSet<String>();
        long done = 0;
        for (;
                done < count
                        && sequences.hasNext()
                        && environment.ticker().nanos() - end < 0
                        && (keepGoing || failures.isEmpty());
                done++) {
            var sequence = sequences.next();
            search.failure(sequence).filter(failures::add).ifPresent(text -> out.println("FAILED --actions " + text));
            if (environment.ticker().nanos() - nextLine > 0) {
                nextLine += PROGRESS_INTERVAL.toNanos();
                out.println(done + unit + ", now " + String.join(",", sequence));
            }
            out.flush();
        }
        boolean incomplete = done < listed.size();
        out.println(
                done + unit + ", " + failures.size() + " failed" + (incomplete ? "; the search is incomplete" : ""));
        out.flush();
        if (!failures.isEmpty()) {
            return 1;
        }
        return incomplete ? INCOMPLETE : 0;
    }

    private Scenario scenario(long number) {
        if (client) {
            return Scenario.ofClient(number);
        }
        if (backup) {
            return Scenario.ofBackup(number);
        }
        return repair ? Scenario.ofRepair(number) : Scenario.of(number);
    }

    private int one(long number, PrintWriter out) {
        long start = environment.ticker().nanos();
        var report = Run.of(scenario(number), Sabotage.NONE, !quiet);
        long nanos = environment.ticker().nanos() - start;
        report.trace().forEach(out::println);
        print(report, out);
        out.printf(
                Locale.ROOT,
                "%.1f s of virtual time in %.2f s, %d steps, %d requests, trace %016x%n",
                report.virtualTime().toNanos() / 1e9,
                nanos / 1e9,
                report.steps(),
                report.history().operations().size(),
                report.traceHash());
        out.flush();
        return report.isClean() ? 0 : 1;
    }

    private int many(PrintWriter out) {
        var sum = new Statistics(environment.ticker());
        long first = from == null ? environment.clock().millis() : from;
        out.println("seeds from " + first);
        out.flush();
        long end = environment.ticker().nanos() + (long) (hours * NANOS_PER_HOUR);
        long nextLine = environment.ticker().nanos() + PROGRESS_INTERVAL.toNanos();
        long failures = 0;
        for (long i = 0; i < count && environment.ticker().nanos() - end < 0; i++) {
            long cpu = Statistics.cpuNanos();
            var report = Run.of(scenario(first + i), Sabotage.NONE, false);
            sum.add(report, Statistics.cpuNanos() - cpu);
            if (report.undecided()) {
                out.println("undecided: seed " + (first + i));
            }
            if (!report.isClean()) {
                failures++;
                print(report, out);
                if (!keepGoing) {
                    break;
                }
            }
            if (environment.ticker().nanos() - nextLine > 0) {
                nextLine += PROGRESS_INTERVAL.toNanos();
                out.println(sum.line() + ", " + failures + " failed");
                out.flush();
            }
        }
        out.println(sum.line() + ", " + failures + " failed");
        sum.counts().forEach((event, times) -> out.printf(Locale.ROOT, "%10d %s%n", times, event));
        if (sum.hasTooManyUndecided()) {
            out.println("FAILED: more than one history in a hundred is undecided");
        }
        out.flush();
        return failures == 0 && !sum.hasTooManyUndecided() ? 0 : 1;
    }

    private void print(Report report, PrintWriter out) {
        if (report.isClean()) {
            return;
        }
        out.println("FAILED " + report.scenario());
        for (var violation : report.violations()) {
            out.println("  " + violation);
            if (!violation.operations().isEmpty()) {
                out.print(HistoryPage.text(
                        HistoryPage.near(report.history(), violation.operations(), 5), violation.operations()));
            }
        }
        out.println("replay: itests/simulator/simulate" + (repair ? " --repair" : "") + (backup ? " --backup" : "")
                + (client ? " --client" : "") + " --seed " + report.scenario().seed());
        out.flush();
    }
}
