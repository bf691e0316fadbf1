// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.server.runtime.Extensions;

/**
 * The extension that recovers a member, for one start of that member.
 *
 * @param outcome how a member without a WAL may start; a restart needs nothing
 */
public record Recovered(Extensions.Opened by, RecoveryOutcome outcome) {}
