// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import org.kvorum.bytes.Bytes;

/**
 * The size of a bucket.
 *
 * @param records the number of its records
 * @param bytes the total length of their keys and values
 * @param lastKey the greatest key; empty if there is none
 */
public record BucketSize(long records, long bytes, Bytes lastKey) {}
