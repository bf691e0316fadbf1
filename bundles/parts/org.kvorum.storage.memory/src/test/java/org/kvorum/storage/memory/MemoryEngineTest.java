// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.memory;

import org.junit.jupiter.api.Tag;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.storage.contract.StorageEngineContract;

@Tag("full")
final class MemoryEngineTest extends StorageEngineContract {
    @Override
    protected StorageEngine engine() {
        return new MemoryEngine();
    }
}
