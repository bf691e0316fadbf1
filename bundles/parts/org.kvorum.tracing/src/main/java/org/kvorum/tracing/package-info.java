// SPDX-License-Identifier: Apache-2.0
/**
 * Distributed tracing: sends request spans to a collector with the OpenTelemetry SDK. Its classes are loaded only if
 * tracing is enabled.
 */
@NullMarked
package org.kvorum.tracing;

import org.jspecify.annotations.NullMarked;
