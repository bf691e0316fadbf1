// SPDX-License-Identifier: Apache-2.0
/**
 * Runs members inside an OSGi framework: binds their parts as services, follows bundles that come and go, and registers
 * each member as a service.
 */
@NullMarked
package org.kvorum.server.framework;

import org.jspecify.annotations.NullMarked;
