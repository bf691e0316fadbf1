// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.util.List;

/** Something that a member does with its data, and the consumers that make a difference for it. */
record Operation(String name, List<Consumers> consumers, Body body) {
    /** Runs the operation, checks its result, and describes that. */
    @FunctionalInterface
    interface Body {
        String run(Fixture fixture, Consumers consumers) throws Exception;
    }

    Operation(String name, Body body) {
        this(name, List.of(Consumers.values()), body);
    }
}
