// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

/** The origin of a connection. It decides how many file descriptors must stay free. */
public enum Origin {
    /** A client. As in etcd, 150 descriptors stay free for the member's own files and connections. */
    CLIENT(150),

    /**
     * Another member, an operator or a health check. They may use descriptors that clients may not, so they still
     * connect when clients have taken all of theirs.
     */
    OPERATION(100);

    private final int descriptorsLeft;

    Origin(int descriptorsLeft) {
        this.descriptorsLeft = descriptorsLeft;
    }

    /** Returns the number of descriptors that must be free to accept a connection. */
    public int descriptorsLeft() {
        return descriptorsLeft;
    }
}
