// SPDX-License-Identifier: Apache-2.0
/**
 * The interface for exporting metrics to other systems. {@code org.kvorum.metrics} finds the services that implement it
 * and calls each on its own thread, which it may block.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.telemetry.exporter;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
