// SPDX-License-Identifier: Apache-2.0
/** Components that use shared configurations. */
@NullMarked
package org.kvorum.itests.osgi.brought.configured;

import org.jspecify.annotations.NullMarked;
