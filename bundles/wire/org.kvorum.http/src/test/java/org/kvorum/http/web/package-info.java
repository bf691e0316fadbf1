// SPDX-License-Identifier: Apache-2.0
/** Tests of HTTP/1.1 without a socket. */
@NullMarked
package org.kvorum.http.web;

import org.jspecify.annotations.NullMarked;
