// SPDX-License-Identifier: Apache-2.0
/** Tests of the forecast. */
@NullMarked
package org.kvorum.server.space;

import org.jspecify.annotations.NullMarked;
