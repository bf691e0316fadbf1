// SPDX-License-Identifier: Apache-2.0
/** Tests of calls without a transport. */
@NullMarked
package org.kvorum.http.grpc;

import org.jspecify.annotations.NullMarked;
