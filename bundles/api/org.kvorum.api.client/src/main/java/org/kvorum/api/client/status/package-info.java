// SPDX-License-Identifier: Apache-2.0
/**
 * What the cluster services offer to the shell, the health checks and the metrics. These bundles are all optional, so
 * the types are in one that each of them has. Implementations are thread-safe.
 */
@Export(attribute = {"x-internal:=true", Internal.MODULES})
@Version("0.1.0")
@NullMarked
package org.kvorum.api.client.status;

import org.jspecify.annotations.NullMarked;
import org.kvorum.cnf.Internal;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
