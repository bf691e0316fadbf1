// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

/**
 * Something that a user can call, and how it is measured.
 *
 * @param isRate whether its figure counts calls per second; otherwise it is a time in ms
 */
record Operation(String name, boolean isRate, Role role, Measure measure) {

    enum Role {
        COMPARED,
        /** Compared, and part of the geometric mean. */
        MEAN,
        /** etcd has nothing like it. */
        ALONE
    }

    interface Measure {
        /**
         * Returns the figure, or throws if the result is wrong. It prepares what it needs, so that it can run alone.
         */
        double at(Site site) throws Exception;
    }

    static Operation time(String name, Measure millis) {
        return new Operation(name, false, Role.COMPARED, millis);
    }

    static Operation rate(String name, Measure perSecond) {
        return new Operation(name, true, Role.COMPARED, perSecond);
    }

    Operation inMean() {
        return new Operation(name, isRate, Role.MEAN, measure);
    }

    Operation alone() {
        return new Operation(name, isRate, Role.ALONE, measure);
    }
}
