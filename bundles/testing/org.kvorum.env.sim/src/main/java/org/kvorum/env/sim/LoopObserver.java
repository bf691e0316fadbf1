// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Called before each task. The order and the time of the tasks identify a run, so two runs of the same seed can be
 * compared.
 */
@ConsumerType
@FunctionalInterface
public interface LoopObserver {
    /**
     * Called before a task runs.
     *
     * @param loop the name of the loop, with its machine
     * @param nanos the virtual time
     */
    void runs(String loop, long nanos);
}
