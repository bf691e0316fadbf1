// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.util.Optional;
import org.kvorum.spi.storage.Store;
import org.osgi.annotation.versioning.ProviderType;

/** A store that may be a database file in etcd's format. Only the writer calls these methods. */
@ProviderType
public interface DatabaseStore extends Store {
    /** Returns the size of the file, for quota and status. Empty if there is none: the backend then calculates it. */
    Optional<DatabaseSize> databaseSize();

    /** Returns the size of the bucket of keys, if it is known without reading the records. */
    Optional<BucketSize> keysSize();
}
