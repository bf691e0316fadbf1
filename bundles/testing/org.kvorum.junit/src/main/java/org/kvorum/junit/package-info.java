// SPDX-License-Identifier: Apache-2.0
/**
 * JUnit Jupiter support: {@link org.kvorum.junit.KvorumExtension} and {@link org.kvorum.junit.KvorumTest} run a member
 * or a cluster in the JVM of the test. With {@link org.kvorum.junit.KvorumCluster}, a test can stop, kill and restart
 * members. Use these types from the test thread only.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.junit;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
