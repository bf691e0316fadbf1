// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.client;

import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

@Needs(Program.ETCD)
final class EtcdRecipeTest extends RecipeContract {
    @Override
    boolean isEtcd() {
        return true;
    }
}
