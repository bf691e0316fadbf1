// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * Suspends G1's periodic collections when they have returned the memory of the last load. Each of them marks the whole
 * heap, which takes seconds of CPU time with millions of keys.
 */
final class IdleCollections {

    private static final String OPTION = "G1PeriodicGCInterval";

    /** The interval in {@code lib/jvm/kvorum-until-jdk25.options}. Any other one is the operator's choice. */
    private static final long INTERVAL_MILLIS = 10_000;

    /** The collections continue for so many intervals after a load. */
    private static final int AFTER_LOAD = 3;

    /** Later, one runs in so many intervals, because a deletion frees much and allocates little. */
    private static final int WHILE_IDLE = 60;

    private long lastCount;
    private long idle;

    /** Starts a daemon thread, if the JVM has the management API. */
    static void start() {
        if (ModuleLayer.boot().findModule("jdk.management").isPresent()) {
            var thread = new Thread(new IdleCollections()::run, "idle-collections");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns whether to collect in the next interval, given the number of all young collections so far. */
    boolean next(long count) {
        // One may be the periodic collection, or may come from the member's own timers.
        idle = count - lastCount > 1 ? 0 : idle + 1;
        lastCount = count;
        return idle < AFTER_LOAD || idle % WHILE_IDLE == 0;
    }

    private void run() {
        try {
            Thread.sleep(INTERVAL_MILLIS);
            var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            for (var young : ManagementFactory.getGarbageCollectorMXBeans()) {
                if (young.getName().equals("G1 Young Generation")) {
                    follow(young, jvm);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow(GarbageCollectorMXBean young, HotSpotDiagnosticMXBean jvm) throws InterruptedException {
        var own = Long.toString(INTERVAL_MILLIS);
        while (jvm.getVMOption(OPTION).getValue().equals(own)) {
            own = Long.toString(next(young.getCollectionCount()) ? INTERVAL_MILLIS : 0);
            jvm.setVMOption(OPTION, own);
            Thread.sleep(INTERVAL_MILLIS);
        }
    }
}
