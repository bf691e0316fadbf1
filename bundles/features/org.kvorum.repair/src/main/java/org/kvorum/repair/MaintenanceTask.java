// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

/** One thing that a running member looks after. Called on the loop of the repair. */
interface MaintenanceTask {
    /** Looks at the cluster, and begins an action if one is due. Called about twice a second; must not wait for it. */
    void round(ClusterSample now);
}
