// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.discovery;

import java.time.Duration;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The member that discovers the initial members. Thread-safe, and valid until the search is over. */
@ProviderType
public interface DiscoveryRequest {
    /** Returns the member's own name. */
    String name();

    /** Returns the peer URLs that the member advertises, sorted. */
    List<String> peerUrls();

    /** Returns the member's own name and peer URLs in the form of {@code --initial-cluster}. */
    String self();

    /** Returns the member's id in a cluster with this token, for modes that identify members by id. */
    long memberId(String token);

    /**
     * Returns the value of one of the member's flags, or its default. A list is joined by commas, and a duration is a
     * number of nanoseconds. Passwords are not hidden.
     *
     * @param name without dashes in front, such as {@code initial-cluster-token}
     * @throws IllegalArgumentException if there is no such flag
     */
    String flag(String name);

    /**
     * Runs a task after a delay, which may be zero. Tasks run one at a time and may block. They must not throw, but
     * fail the future of the search instead.
     */
    void schedule(Duration delay, Runnable task);
}
