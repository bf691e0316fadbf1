// SPDX-License-Identifier: Apache-2.0
/**
 * The backup target {@code s3://bucket/prefix}, for S3 and compatible stores. It uses only what all of them have: no
 * conditional writes, no deletion of several objects at once, and no other checksum than {@code Content-MD5}.
 */
@NullMarked
package org.kvorum.backup.s3;

import org.jspecify.annotations.NullMarked;
