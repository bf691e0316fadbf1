// SPDX-License-Identifier: Apache-2.0
/**
 * Tests with several members as processes on one machine: bootstrap a cluster, losing members, and membership changes.
 */
@NullMarked
package org.kvorum.itests.process.cluster;

import org.jspecify.annotations.NullMarked;
