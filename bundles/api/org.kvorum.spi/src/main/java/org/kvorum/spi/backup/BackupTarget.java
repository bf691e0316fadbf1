// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.backup;

import org.kvorum.spi.PluginContext;
import org.osgi.annotation.versioning.ConsumerType;

/** A kind of backup storage. A whiteboard service, selected by the scheme of a URL. Thread-safe. */
@ConsumerType
public interface BackupTarget {
    /** Service property: the same as {@link #scheme}. */
    String SCHEME = "kvorum.backup.scheme";

    /** Returns the scheme of its URLs, such as {@code s3}. */
    String scheme();

    /**
     * Returns the objects at a URL. Fast: it only checks the URL, and leaves connections and large libraries to the
     * first use. Several stores for one URL may be open, and are independent.
     *
     * @throws IllegalArgumentException if the URL is wrong; the message says what is expected
     */
    ObjectStore open(String url, PluginContext context);
}
