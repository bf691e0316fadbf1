// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

final class FaultTest extends FaultContract {
    @Override
    boolean isEtcd() {
        return false;
    }
}
