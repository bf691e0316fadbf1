// SPDX-License-Identifier: Apache-2.0
/**
 * A metrics registry and its text page. The page has exactly the format of Go's Prometheus client, so that tools for
 * etcd's page can read it.
 *
 * <p>It does not use Prometheus' Java client, which adds {@code _total} to every counter, although some of etcd's do
 * not have it, prints {@code 6.0} for {@code 6}, and makes a cold start a third of a second longer.
 */
@NullMarked
package org.kvorum.metrics;

import org.jspecify.annotations.NullMarked;
