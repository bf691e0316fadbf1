// SPDX-License-Identifier: Apache-2.0
/** The server side of gRPC over HTTP/2 (RFC 9113, RFC 7541), without knowledge of methods and messages. */
@NullMarked
package org.kvorum.http.http2;

import org.jspecify.annotations.NullMarked;
