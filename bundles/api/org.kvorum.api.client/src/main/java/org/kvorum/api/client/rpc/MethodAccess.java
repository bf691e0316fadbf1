// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.rpc;

/** The callers for whom a method is available while authentication is enabled. */
public enum MethodAccess {
    /** Every client, also one without credentials. */
    EVERYBODY,
    /** Every user. */
    USERS,
    /** Users with the role {@code root}. */
    ROOT,
    /**
     * Depends on the keys of the request. A method with this access passes its caller to the member, which admits the
     * request.
     */
    CHECKED_BY_METHOD
}
