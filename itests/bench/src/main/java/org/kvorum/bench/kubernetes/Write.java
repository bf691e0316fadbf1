// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

/** A creation or an update of an object, or its deletion. */
record Write(StoredObject object, boolean deletes) {

    static Write put(StoredObject object) {
        return new Write(object, false);
    }

    static Write delete(StoredObject object) {
        return new Write(object, true);
    }
}
