// SPDX-License-Identifier: Apache-2.0
/** What all kinds of plugins share. Each extension point has its own package below this one. */
@Export
@Version("1.1.0")
@NullMarked
package org.kvorum.spi;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
