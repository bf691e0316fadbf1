// SPDX-License-Identifier: Apache-2.0
/**
 * Who may own a path from which a member loads code or settings, or through which it writes.
 * {@link org.kvorum.support.trust.TrustedPaths} has the rules. Any thread; the methods block. It is not an API for
 * plugins.
 */
@Export(attribute = {"x-internal:=true", Internal.MODULES})
@Version("0.1.0")
@NullMarked
package org.kvorum.support.trust;

import org.jspecify.annotations.NullMarked;
import org.kvorum.cnf.Internal;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
