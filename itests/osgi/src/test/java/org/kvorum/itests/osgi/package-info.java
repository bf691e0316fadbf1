// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of Kvorum as a set of bundles: the released jars in frameworks where each has its own class loader. Tests named
 * {@code *IT} run inside a framework with Pax Exam. The others control frameworks from outside and use their members
 * like any client.
 */
@NullMarked
package org.kvorum.itests.osgi;

import org.jspecify.annotations.NullMarked;
