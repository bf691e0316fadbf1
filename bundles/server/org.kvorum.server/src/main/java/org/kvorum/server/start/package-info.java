// SPDX-License-Identifier: Apache-2.0
/** Opens the data directory of a member: restarts from its log, or bootstraps or joins a cluster. */
@NullMarked
package org.kvorum.server.start;

import org.jspecify.annotations.NullMarked;
