// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import org.osgi.annotation.versioning.ProviderType;

/** A task that was scheduled for later. */
@ProviderType
@FunctionalInterface
public interface Cancellable {
    /** Cancels the task if it has not started; does nothing otherwise. Thread-safe. */
    void cancel();
}
