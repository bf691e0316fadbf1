// SPDX-License-Identifier: Apache-2.0
/** Measures the progress and the links of a member, and moves the leadership to the best voter. */
@NullMarked
package org.kvorum.server.health;

import org.jspecify.annotations.NullMarked;
