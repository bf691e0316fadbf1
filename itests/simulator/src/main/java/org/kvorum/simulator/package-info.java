// SPDX-License-Identifier: Apache-2.0
/**
 * A whole cluster of the production bundles on one thread and in virtual time. A seed decides everything: the cluster,
 * the traffic, the faults and the order of tasks. {@code org.kvorum.checker} checks the clients' history.
 */
@NullMarked
package org.kvorum.simulator;

import org.jspecify.annotations.NullMarked;
