// SPDX-License-Identifier: Apache-2.0
/** What all code of a member runs on: its loops, their watchdog, and its life cycle. */
@NullMarked
package org.kvorum.server.runtime;

import org.jspecify.annotations.NullMarked;
