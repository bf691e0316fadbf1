// SPDX-License-Identifier: Apache-2.0
/** One member: its measurements, settings and bundles, and the actions on it. */
@NullMarked
package org.kvorum.console.member;

import org.jspecify.annotations.NullMarked;
