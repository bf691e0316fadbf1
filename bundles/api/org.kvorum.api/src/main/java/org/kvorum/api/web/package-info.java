// SPDX-License-Identifier: Apache-2.0
/** HTTP pages of bundles, without a web server. The client edge serves them. */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.web;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
