// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

/** A kind of work for a number of clients. */
public interface Load {

    /** Returns the name for the progress and for errors. */
    String name();

    /**
     * Creates the requests of one client.
     *
     * @param client from 0 to {@code clients - 1}
     */
    Session session(int client, int clients, long seed);
}
