// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

/**
 * The existing keys in a range.
 *
 * @param keys their number
 * @param bytes the size of the keys, and of their values and leases as they are encoded; without older revisions
 */
public record KeyUsage(long keys, long bytes) {}
