// SPDX-License-Identifier: Apache-2.0
/**
 * Members for tests: {@link org.kvorum.junit.KvorumExtension} and {@link org.kvorum.junit.KvorumTest} run a member or a
 * cluster in the JVM of a JUnit test. With {@link org.kvorum.junit.KvorumCluster}, a test can stop, kill and restart
 * members. Called by tests, on their thread.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.junit;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
