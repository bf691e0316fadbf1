// SPDX-License-Identifier: Apache-2.0
/**
 * Self-repair with {@code --auto-repair}. Implemented by {@code org.kvorum.repair}, which decides; the member
 * implements {@link org.kvorum.api.repair.RecoveringMember} and {@link org.kvorum.api.repair.SupervisedMember}, which
 * act. A member repairs only itself.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.repair;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
