// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

@EnabledIfEnvironmentVariable(named = "KVORUM_ETCDS", matches = ".+", disabledReason = EtcdTest.WITHOUT)
final class EtcdTest extends NetworkContract {
    static final String WITHOUT = "needs etcd: set KVORUM_ETCDS to the directory that itests/mixed/build-etcd prints";

    @Override
    boolean isEtcd() {
        return true;
    }
}
