// SPDX-License-Identifier: Apache-2.0
/** What the gateway and the gRPC proxy share: flags, addresses, and the search for their parts. */
@NullMarked
package org.kvorum.proxy.common;

import org.jspecify.annotations.NullMarked;
