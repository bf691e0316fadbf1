// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.storage;

import java.util.List;
import java.util.Optional;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.osgi.annotation.versioning.ProviderType;

/** A view of a {@link DatabaseStore}. */
@ProviderType
public interface DatabaseView extends StoreView {
    /** Exports a view of any engine; empty if it is not of this type. */
    static Optional<SnapshotContent> export(StoreView view, List<Bucket> buckets, WriteBatch changes) {
        return view instanceof DatabaseView database ? database.export(buckets, changes) : Optional.empty();
    }

    /**
     * Returns this view as a database file in etcd's format, if the engine can produce that faster than from its
     * records. The view must stay open until the content is closed. Blocks.
     *
     * @param buckets the buckets of the file; one without records is written as an empty bucket
     * @param changes writes that the file must contain in addition; they do not change the store
     */
    Optional<SnapshotContent> export(List<Bucket> buckets, WriteBatch changes);
}
