// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.junit.jupiter.api.Tag;

@Tag("full")
final class NaturalCodeTest extends NaturalCodeContract {
    @Override
    boolean isEtcd() {
        return false;
    }
}
