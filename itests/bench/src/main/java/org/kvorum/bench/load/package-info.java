// SPDX-License-Identifier: Apache-2.0
/**
 * The loads with their requests and checks, and the engine that runs them with a number of clients and measures them.
 */
@NullMarked
package org.kvorum.bench.load;

import org.jspecify.annotations.NullMarked;
