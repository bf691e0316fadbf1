// SPDX-License-Identifier: Apache-2.0
/** Tests of addresses. */
@NullMarked
package org.kvorum.http;

import org.jspecify.annotations.NullMarked;
