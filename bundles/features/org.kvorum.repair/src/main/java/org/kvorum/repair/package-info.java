// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how a member with {@code --auto-repair} repairs itself. {@code RecoveryDriver} leads a member that cannot
 * run; {@code Supervisor} gives each {@code MaintenanceTask} of a running member its turn. The policies behind them are
 * pure: they get what was observed, and return what to do.
 */
@NullMarked
package org.kvorum.repair;

import org.jspecify.annotations.NullMarked;
