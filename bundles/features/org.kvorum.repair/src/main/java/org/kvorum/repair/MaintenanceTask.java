// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

/** A maintenance task of a running member. Called on the loop of the repair. */
interface MaintenanceTask {
    /** Checks the cluster, and begins an action if one is due. Called about twice a second; must not wait for it. */
    void round(ClusterSample now);
}
