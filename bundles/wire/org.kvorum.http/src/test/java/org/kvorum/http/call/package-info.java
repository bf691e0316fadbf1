// SPDX-License-Identifier: Apache-2.0
/** Tests of the memory of connections. */
@NullMarked
package org.kvorum.http.call;

import org.jspecify.annotations.NullMarked;
