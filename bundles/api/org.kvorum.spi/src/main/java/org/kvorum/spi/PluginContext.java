// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi;

import java.time.InstantSource;
import java.util.random.RandomGenerator;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What a member offers to a plugin. Thread-safe. If you delegate to a plugin of Kvorum, pass this object on unchanged.
 */
@ProviderType
public interface PluginContext {
    /** Returns the wall clock; it may jump. */
    InstantSource clock();

    /** Returns a thread-safe source of randomness. */
    RandomGenerator random();
}
