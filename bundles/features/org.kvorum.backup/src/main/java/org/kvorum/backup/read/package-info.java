// SPDX-License-Identifier: Apache-2.0
/**
 * Point-in-time recovery: finds the objects for a recovery target, and replays them through the state machine of a
 * member.
 */
@NullMarked
package org.kvorum.backup.read;

import org.jspecify.annotations.NullMarked;
