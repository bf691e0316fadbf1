// SPDX-License-Identifier: Apache-2.0
/** Leases of a cluster: the leader renews and expires them for all members. */
@NullMarked
package org.kvorum.server.lease;

import org.jspecify.annotations.NullMarked;
