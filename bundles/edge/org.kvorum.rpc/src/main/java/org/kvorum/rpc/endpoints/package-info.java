// SPDX-License-Identifier: Apache-2.0
/** The HTTP endpoints of a member: version, health, metrics, the gateway and the pages of other bundles. */
@NullMarked
package org.kvorum.rpc.endpoints;

import org.jspecify.annotations.NullMarked;
