// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/** The actions on a downgrade of the cluster. */
public enum DowngradeAction {
    /** Checks whether a downgrade is possible. */
    VALIDATE,
    /** Starts a downgrade. */
    ENABLE,
    /** Cancels a downgrade. */
    CANCEL
}
