// SPDX-License-Identifier: Apache-2.0
/** Finds the objects for a moment, and restores it by the state machine of a member. */
@NullMarked
package org.kvorum.backup.read;

import org.jspecify.annotations.NullMarked;
