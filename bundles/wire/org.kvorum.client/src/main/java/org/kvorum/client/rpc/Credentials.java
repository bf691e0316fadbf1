// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

/**
 * The credentials of a client. A client that is authenticated by its certificate needs none.
 *
 * @param user the name of the user who logs in; empty for no login
 * @param password the password of this user
 * @param token a token that is used instead of a login, and cannot be renewed; may be empty
 */
public record Credentials(String user, String password, String token) {
    /** No login and no token. */
    public static final Credentials NONE = new Credentials("", "", "");

    /** Returns a login as etcd's flags give it: without a password, the user may be {@code NAME:PASSWORD}. */
    public static Credentials of(String user, String password) {
        int colon = password.isEmpty() ? user.indexOf(':') : -1;
        return colon < 0
                ? new Credentials(user, password, "")
                : new Credentials(user.substring(0, colon), user.substring(colon + 1), "");
    }

    /** Returns the name of the user, and no secret. */
    @Override
    public String toString() {
        return "Credentials[" + user + "]";
    }
}
