// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes and decodes the frames of etcd's two streams. No input or output; each codec belongs to one connection and
 * its loop.
 */
@NullMarked
package org.kvorum.transport.codec;

import org.jspecify.annotations.NullMarked;
