// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.metrics;

import org.osgi.annotation.versioning.ProviderType;

/** Provides all series as records. Thread-safe. Takes milliseconds, so do not call it on an event loop. */
@ProviderType
@FunctionalInterface
public interface MetricsSource {
    /** Returns the current values of all series, which are read one after the other. */
    MetricsSnapshot snapshot();
}
