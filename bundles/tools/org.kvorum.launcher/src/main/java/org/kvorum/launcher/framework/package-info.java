// SPDX-License-Identifier: Apache-2.0
/** The OSGi framework with the bundles of the distribution: its cache, its start and its stop. */
@NullMarked
package org.kvorum.launcher.framework;

import org.jspecify.annotations.NullMarked;
