// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Decides what happens when a member reaches a {@link FailPoint}. It is called on the member's threads, and may block
 * or exit the process. Thread-safe.
 */
@FunctionalInterface
@ConsumerType
public interface FailPoints {
    /** Lets the member pass every point, at no measurable cost. */
    FailPoints NONE = point -> null;

    /** Called where the caller can fail. Returns the error message, or {@code null} if it must continue. */
    @Nullable
    String failure(FailPoint point);

    /** Called where the caller can only be delayed or stopped. */
    default void reach(FailPoint point) {
        var _ = failure(point);
    }
}
