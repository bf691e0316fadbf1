// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

/** An object, as its writer knows it. One thread at a time. */
final class StoredObject {

    final Resource resource;
    final long number;

    /** The number of writes that were sent. */
    int version;

    /** The revision of the last answered write; 0 before the first. */
    long modRevision;

    /** Whether a write waits for its response, so that the revision for the next compare is not known yet. */
    boolean busy;

    StoredObject(Resource resource, long number) {
        this.resource = resource;
        this.number = number;
    }
}
