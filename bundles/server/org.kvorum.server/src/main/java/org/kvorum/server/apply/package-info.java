// SPDX-License-Identifier: Apache-2.0
/** Executes committed entries: guards, commands, transactions, alarms and the quota. */
@NullMarked
package org.kvorum.server.apply;

import org.jspecify.annotations.NullMarked;
