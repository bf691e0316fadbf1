// SPDX-License-Identifier: Apache-2.0
/**
 * The notations of Go that etcd's flags, commands and answers are made of: durations, strings in JSON, and the reasons
 * of failures. Called by every bundle that reads or writes such text. Their methods are pure functions, so they may be
 * called on any thread. {@link org.kvorum.text.RotatingFile} writes the files of the log and of the audit log.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.text;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
