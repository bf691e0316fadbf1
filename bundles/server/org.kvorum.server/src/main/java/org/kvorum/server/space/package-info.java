// SPDX-License-Identifier: Apache-2.0
/** The forecast of when the quota, the heap or the disk will be full. It runs on the background loop. */
@NullMarked
package org.kvorum.server.space;

import org.jspecify.annotations.NullMarked;
