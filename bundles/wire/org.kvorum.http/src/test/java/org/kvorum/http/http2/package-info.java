// SPDX-License-Identifier: Apache-2.0
/** Tests of HTTP/2 without a socket. */
@NullMarked
package org.kvorum.http.http2;

import org.jspecify.annotations.NullMarked;
