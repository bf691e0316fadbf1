// SPDX-License-Identifier: Apache-2.0
/** The training run from which the JDK creates its AOT caches. {@code lib/create-caches.sh} is its counterpart. */
@NullMarked
package org.kvorum.launcher.warmup;

import org.jspecify.annotations.NullMarked;
