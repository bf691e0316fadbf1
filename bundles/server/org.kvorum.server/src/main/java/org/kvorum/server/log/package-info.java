// SPDX-License-Identifier: Apache-2.0
/** Brings proposals into the replicated log: the consensus on its loop, the log on disk, and the pending responses. */
@NullMarked
package org.kvorum.server.log;

import org.jspecify.annotations.NullMarked;
