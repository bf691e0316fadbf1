// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import org.kvorum.api.repair.RecoveryOutcome;
import org.kvorum.api.repair.Repair;

/**
 * The repair of a member with {@code --auto-repair}, for one of its starts.
 *
 * @param recovered how a member without a log may start; a restart needs nothing
 */
public record Repairing(Repair repair, RecoveryOutcome recovered) {}
