// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

@EnabledIfEnvironmentVariable(named = "KVORUM_ETCDS", matches = ".+", disabledReason = EtcdTest.WITHOUT)
final class EtcdFaultTest extends FaultContract {
    @Override
    boolean isEtcd() {
        return true;
    }
}
