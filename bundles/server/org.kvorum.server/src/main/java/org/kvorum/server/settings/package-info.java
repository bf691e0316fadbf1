// SPDX-License-Identifier: Apache-2.0
/** The settings of a member, typed and with their defaults. */
@NullMarked
package org.kvorum.server.settings;

import org.jspecify.annotations.NullMarked;
