// SPDX-License-Identifier: Apache-2.0
/**
 * The notations of Go that etcd's flags, commands and answers are made of: durations, strings in JSON, and the reasons
 * of failures. Called by every bundle that reads or writes such text. All methods are pure functions, so they may be
 * called on any thread.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.text;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
