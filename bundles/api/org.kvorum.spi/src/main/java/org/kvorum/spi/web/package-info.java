// SPDX-License-Identifier: Apache-2.0
/** Web pages on the client ports. Register {@link org.kvorum.spi.web.WebPages} as a service. */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.spi.web;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
