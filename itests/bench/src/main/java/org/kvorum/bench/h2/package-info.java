// SPDX-License-Identifier: Apache-2.0
/**
 * A gRPC client over HTTP/2 that needs little CPU time for each call, because it shares the machine with the measured
 * server. Everything that belongs to a connection runs on its event loop, without locks.
 */
@NullMarked
package org.kvorum.bench.h2;

import org.jspecify.annotations.NullMarked;
