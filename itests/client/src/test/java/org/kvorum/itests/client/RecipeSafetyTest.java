// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.junit.jupiter.api.Tag;

@Tag("full")
final class RecipeSafetyTest extends RecipeSafetyContract {
    @Override
    boolean isEtcd() {
        return false;
    }
}
