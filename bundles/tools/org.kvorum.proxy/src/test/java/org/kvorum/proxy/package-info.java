// SPDX-License-Identifier: Apache-2.0
/** Tests of the entry point. */
@NullMarked
package org.kvorum.proxy;

import org.jspecify.annotations.NullMarked;
