// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

/**
 * The size of a database file in etcd's format, as etcd reports it.
 *
 * @param bytes all pages up to the last one that was ever used, including free ones
 * @param inUseBytes the pages of the newest state
 */
public record DatabaseSize(long bytes, long inUseBytes) {}
