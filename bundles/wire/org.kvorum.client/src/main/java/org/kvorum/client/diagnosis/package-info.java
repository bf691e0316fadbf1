// SPDX-License-Identifier: Apache-2.0
/**
 * Judges a cluster of Kvorum or etcd by what its members have answered: {@link Diagnosis#of} turns
 * {@link ClusterObservations} into a verdict, findings with advice, and the survivor of a lost majority.
 * {@code kvorumctl doctor} collects the facts and prints the result. Pure: no clock, no network; all values are
 * immutable.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.client.diagnosis;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
