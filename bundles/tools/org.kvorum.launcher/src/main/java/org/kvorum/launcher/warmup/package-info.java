// SPDX-License-Identifier: Apache-2.0
/**
 * What makes the start and the first requests fast: the training run from which the JDK creates its class-data and AOT
 * caches, and the classes that a start initializes first. {@code lib/create-caches.sh} is its counterpart.
 */
@NullMarked
package org.kvorum.launcher.warmup;

import org.jspecify.annotations.NullMarked;
