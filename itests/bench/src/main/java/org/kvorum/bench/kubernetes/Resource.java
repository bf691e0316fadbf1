// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

/** A kind of object. API servers have a connection and a watch for each. */
enum Resource {
    LEASES("/registry/leases/"),
    PODS("/registry/pods/"),
    EVENTS("/registry/events/");

    private final String prefix;

    Resource(String prefix) {
        this.prefix = prefix;
    }

    String prefix() {
        return prefix;
    }
}
