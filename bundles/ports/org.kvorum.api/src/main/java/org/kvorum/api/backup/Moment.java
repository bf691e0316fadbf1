// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.backup;

import java.time.Instant;
import org.osgi.annotation.versioning.ProviderType;

/** The moment of the past that somebody asks for. */
@ProviderType
public sealed interface Moment {
    /** The last moment that was backed up. */
    record Latest() implements Moment {}

    /** After all entries that were applied up to this time, by the clock of the member that backed them up. */
    record Time(Instant time) implements Moment {}

    /** Directly after the entry that made this revision. */
    record Revision(long revision) implements Moment {}
}
