// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.time.Instant;

/**
 * An action that a member has taken by itself.
 *
 * @param action its kind, in lower case with hyphens; also the label of the metric
 * @param reason a sentence for operators
 */
public record RepairEvent(Instant time, String action, String reason) {}
