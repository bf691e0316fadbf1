// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.lease;

import java.util.random.RandomGenerator;
import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.Ticker;
import org.osgi.annotation.versioning.ProviderType;

/** Opens lessors. */
@ProviderType
public interface LessorFactory {
    /** Returns a factory whose lessors record their metrics in this registry. The default records none. */
    default LessorFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /** Opens a lessor with the leases in the backend. The key-value store attaches their keys when it opens. */
    Lessor open(Backend backend, LessorOptions options, Ticker ticker, RandomGenerator random);
}
