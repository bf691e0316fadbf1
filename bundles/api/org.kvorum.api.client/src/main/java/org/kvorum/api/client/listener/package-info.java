// SPDX-License-Identifier: Apache-2.0
/**
 * The listener interface for changes of keys. Implementations are passed to {@code org.kvorum.api.client.Watch}, or
 * registered as services and found by {@code org.kvorum.local}. A listener may block its thread.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.client.listener;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
