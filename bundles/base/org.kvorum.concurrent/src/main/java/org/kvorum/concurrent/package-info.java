// SPDX-License-Identifier: Apache-2.0
/**
 * Event loops, monotonic time, and helpers for futures and retries. Only {@link Uninterruptible} starts threads, and
 * nothing reads a clock.
 */
@Export(attribute = {"x-internal:=true", Internal.MODULES})
@Version("0.1.0")
@NullMarked
package org.kvorum.concurrent;

import org.jspecify.annotations.NullMarked;
import org.kvorum.cnf.Internal;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
