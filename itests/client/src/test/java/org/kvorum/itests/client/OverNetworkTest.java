// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

final class OverNetworkTest extends NetworkContract {
    @Override
    boolean isEtcd() {
        return false;
    }
}
