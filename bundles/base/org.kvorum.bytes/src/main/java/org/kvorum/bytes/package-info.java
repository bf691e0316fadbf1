// SPDX-License-Identifier: Apache-2.0
/**
 * Immutable byte strings, the protobuf wire format, and the rolling checksum of etcd's files. Used by every other
 * bundle; nothing here starts threads, blocks or does I/O. {@link org.kvorum.bytes.Bytes} is immutable and thread-safe;
 * a reader or writer is not thread-safe.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.bytes;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
