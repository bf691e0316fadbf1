// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The event log of one member. It keeps the last 50 events of each kind, through restarts and repairs. Thread-safe. */
@ProviderType
public interface EventLog {
    /** Returns the events in the order of their addition. Those of earlier runs are missing until {@link #sync}. */
    List<MemberEvent> events();

    /** Adds an event in memory. Never blocks. */
    void add(MemberEvent event);

    /** Reads the events of earlier runs, the first time, and saves the added ones. Blocks. A failure is logged. */
    void sync();
}
