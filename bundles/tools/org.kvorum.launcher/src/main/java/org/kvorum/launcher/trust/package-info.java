// SPDX-License-Identifier: Apache-2.0
/** What the launcher does about a data directory that other users can change. */
@NullMarked
package org.kvorum.launcher.trust;

import org.jspecify.annotations.NullMarked;
