// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the log output in etcd's format: one line for each event, JSON by default. Used through SLF4J only, on any
 * thread.
 */
@NullMarked
package org.kvorum.logging;

import org.jspecify.annotations.NullMarked;
