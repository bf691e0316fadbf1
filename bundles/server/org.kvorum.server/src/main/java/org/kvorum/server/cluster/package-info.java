// SPDX-License-Identifier: Apache-2.0
/** The other members: connections to them, changes of the membership, and the versions that the cluster may use. */
@NullMarked
package org.kvorum.server.cluster;

import org.jspecify.annotations.NullMarked;
