// SPDX-License-Identifier: Apache-2.0
/**
 * The discovery mode {@code etcd}: the initial members register themselves in a registry, which is a few keys in
 * another etcd cluster.
 */
@NullMarked
package org.kvorum.discovery.etcd;

import org.jspecify.annotations.NullMarked;
