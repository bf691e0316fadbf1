// SPDX-License-Identifier: Apache-2.0
/**
 * Sends traces of requests to a collector, with the SDK of OpenTelemetry. Its classes are loaded only if tracing is
 * enabled.
 */
@NullMarked
package org.kvorum.tracing;

import org.jspecify.annotations.NullMarked;
