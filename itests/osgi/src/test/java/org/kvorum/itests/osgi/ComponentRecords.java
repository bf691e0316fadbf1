// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What the components of {@code brought.recording} report in all frameworks of one seed. It injects their faults, and
 * notices overlaps and falling tokens. Thread-safe.
 */
final class ComponentRecords {
    static final Duration TTL = Duration.ofSeconds(2);
    static final List<String> SINGLETONS = List.of("app.job", "app.report");

    /** A component throws or hangs in its next activations, and is slow in its deactivations and modifications. */
    enum Fault {
        NONE,
        SLOW,
        THROW,
        HANG,
        HANG_IN_DEACTIVATION,
        NO_REFERENCE;

        boolean hangs() {
            return this == HANG || this == HANG_IN_DEACTIVATION;
        }
    }

    private final boolean leasesExpire;
    private final long start = System.nanoTime();
    private final List<String> history = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Recorder> recorders = new ArrayList<>();

    private long token;
    private String tokenOwner = "";

    /**
     * Creates empty records.
     *
     * @param leasesExpire whether singletons of different frameworks may overlap briefly, as cluster-services.md allows
     *     for a process that is slow after a loss.
     */
    ComponentRecords(boolean leasesExpire) {
        this.leasesExpire = leasesExpire;
    }

    synchronized Recorder recorder(String framework, String component) {
        var recorder = new Recorder(framework, component);
        recorders.add(recorder);
        return recorder;
    }

    synchronized void note(String line) {
        history.add(String.format(Locale.ROOT, "%7.3f %s", (System.nanoTime() - start) / 1e9, line));
    }

    synchronized String history() {
        return String.join("\n", history);
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** The service for one component in one framework. It accepts an event and a value. */
    final class Recorder implements BiConsumer<String, String> {
        private final String framework;
        private final String component;

        volatile Fault fault = Fault.NONE;

        /** The token or the configured value; {@code null} unless the component is active. */
        volatile @Nullable String value;

        /** The fault of the last activation. */
        volatile Fault activation = Fault.NONE;

        volatile boolean hanging;

        private Recorder(String framework, String component) {
            this.framework = framework;
            this.component = component;
        }

        @Override
        public void accept(String event, String argument) {
            var now = fault;
            note("    " + this + ": " + event + " " + argument + (now == Fault.NONE ? "" : " " + now));
            if (event.equals("activate")) {
                activate(now, argument);
                return;
            }
            if (now == Fault.SLOW) {
                sleep(500);
            }
            hang(now, Fault.HANG_IN_DEACTIVATION);
            value = event.equals("modify") ? argument : null;
        }

        private void activate(Fault now, String argument) {
            activation = now;
            if (now == Fault.THROW) {
                throw new IllegalStateException("an injected fault");
            }
            hang(now, Fault.HANG);
            synchronized (ComponentRecords.this) {
                if (SINGLETONS.contains(component)) {
                    checkExclusive();
                    if (!argument.isEmpty()) {
                        checkToken(Long.parseLong(argument));
                    }
                }
                value = argument;
            }
        }

        private void hang(Fault now, Fault kind) {
            while (now == kind && fault == kind) {
                hanging = true;
                sleep(50);
            }
            hanging = false;
        }

        private void checkExclusive() {
            for (var other : recorders) {
                if (other.component.equals(component)
                        && other.value != null
                        && (!leasesExpire || other.framework.equals(framework))) {
                    violate(this + " overlaps with " + other);
                }
            }
        }

        private void checkToken(long next) {
            if (next > token) {
                token = next;
                tokenOwner = framework;
            } else if ((next < token || !tokenOwner.equals(framework)) && !leasesExpire) {
                violate(this + " has the token " + next + " after " + token + " in " + tokenOwner);
            }
        }

        private void violate(String what) {
            note("VIOLATION: " + what);
            violations.add(what);
        }

        @Override
        public String toString() {
            return component + " in " + framework;
        }
    }

    /** Ignores interrupts, as a blocked socket does. */
    private static void sleep(long millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }
}
