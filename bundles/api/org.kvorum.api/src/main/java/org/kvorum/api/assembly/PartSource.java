// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.assembly;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** The parts of one member. Repeated calls return the same part. Thread-safe. */
@ConsumerType
public interface PartSource {
    /**
     * Returns the part that implements a service interface.
     *
     * @throws PartMissingException if there is none
     */
    <T> T part(Class<T> port);

    /**
     * Returns every implementation of a service interface that may have several: engines, discovery modes, services.
     */
    <T> List<T> parts(Class<T> port);
}
