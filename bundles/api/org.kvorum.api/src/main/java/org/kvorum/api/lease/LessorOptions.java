// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.lease;

/**
 * The settings of a lessor.
 *
 * @param minTtlSeconds the minimum TTL
 * @param checkpoints whether remaining times are replicated
 */
public record LessorOptions(long minTtlSeconds, boolean checkpoints) {}
