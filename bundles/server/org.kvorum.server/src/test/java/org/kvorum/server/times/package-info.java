// SPDX-License-Identifier: Apache-2.0
/** Tests of the times of revisions. */
@NullMarked
package org.kvorum.server.times;

import org.jspecify.annotations.NullMarked;
