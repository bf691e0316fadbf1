// SPDX-License-Identifier: Apache-2.0
/**
 * Go's text formats, as used in etcd's flags, commands and responses: durations, URLs, JSON strings and error messages.
 * The parsers and formatters are pure functions and thread-safe. {@link org.kvorum.text.RotatingFile} writes the log
 * file and the audit log. {@link org.kvorum.text.PortableFiles} has the file operations that differ on Windows.
 */
@Export(attribute = {"x-internal:=true", Internal.MODULES})
@Version("0.1.0")
@NullMarked
package org.kvorum.text;

import org.jspecify.annotations.NullMarked;
import org.kvorum.cnf.Internal;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
