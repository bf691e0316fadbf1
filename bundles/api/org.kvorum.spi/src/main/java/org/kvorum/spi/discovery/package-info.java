// SPDX-License-Identifier: Apache-2.0
/**
 * Discovery: how a member finds the other initial members when it starts for the first time. Implemented by the
 * {@code org.kvorum.discovery.*} bundles, one for each mode, and by plugins; called once by the member, before it has a
 * log.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.spi.discovery;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
