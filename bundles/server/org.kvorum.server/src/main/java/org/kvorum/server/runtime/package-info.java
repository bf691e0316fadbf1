// SPDX-License-Identifier: Apache-2.0
/** The loops of a member, their watchdog, and its life cycle. */
@NullMarked
package org.kvorum.server.runtime;

import org.jspecify.annotations.NullMarked;
