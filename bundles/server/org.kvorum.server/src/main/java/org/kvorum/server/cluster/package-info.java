// SPDX-License-Identifier: Apache-2.0
/** The other members: connections to them, membership changes, and the versions that the cluster may use. */
@NullMarked
package org.kvorum.server.cluster;

import org.jspecify.annotations.NullMarked;
