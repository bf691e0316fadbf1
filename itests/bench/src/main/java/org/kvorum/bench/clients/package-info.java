// SPDX-License-Identifier: Apache-2.0
/** Measures Java client libraries. */
@NullMarked
package org.kvorum.bench.clients;

import org.jspecify.annotations.NullMarked;
