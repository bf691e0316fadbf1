// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.junit.jupiter.api.Tag;
import org.kvorum.api.client.Client;

@Tag("full")
final class InProcessTest extends ClientContract {
    @Override
    boolean isEtcd() {
        return false;
    }

    @Override
    Client connect() {
        return server.embedded().client();
    }
}
