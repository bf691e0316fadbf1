// SPDX-License-Identifier: Apache-2.0
/**
 * Carries out the repairs that {@code org.kvorum.repair} decides: for a member that runs, and for one that is
 * recovering because its data is corrupt or missing.
 */
@NullMarked
package org.kvorum.server.repair;

import org.jspecify.annotations.NullMarked;
