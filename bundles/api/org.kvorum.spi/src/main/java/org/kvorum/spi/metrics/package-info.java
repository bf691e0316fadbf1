// SPDX-License-Identifier: Apache-2.0
/** The export of metrics. Register a {@link org.kvorum.spi.metrics.MetricsExporter} as a service. */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.spi.metrics;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
