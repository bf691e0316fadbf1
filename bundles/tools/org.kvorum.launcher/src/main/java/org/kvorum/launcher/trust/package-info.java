// SPDX-License-Identifier: Apache-2.0
/** The rule for paths from which code and settings may be loaded. */
@NullMarked
package org.kvorum.launcher.trust;

import org.jspecify.annotations.NullMarked;
