// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.command.AlarmRequest;
import org.osgi.annotation.versioning.ProviderType;

/** The result of applying a proposed command. A rejected command fails with {@link RequestException} instead. */
@ProviderType
public sealed interface ApplyResult {
    /** Returns the revision of the store after the command. */
    long revision();

    /** The result of a put, delete or transaction. */
    record Kv(WriteResult result, long revision) implements ApplyResult {}

    /** The result of a compaction; {@code removed} completes when the records are deleted. */
    record Compacted(long revision, CompletableFuture<Void> removed) implements ApplyResult {}

    /** A lease that was granted. */
    record LeaseGranted(long id, long ttlSeconds, long revision) implements ApplyResult {}

    /** A lease that was revoked. */
    record LeaseRevoked(long revision) implements ApplyResult {}

    /** The alarms, each with its member and kind; ignore the action. */
    record Alarms(List<AlarmRequest> alarms, long revision) implements ApplyResult {}

    /** A login that was registered; the index of its log entry is a part of simple tokens. */
    record LoggedIn(long index, long revision) implements ApplyResult {}

    /** The result of a command that returns nothing. */
    record Done(long revision) implements ApplyResult {}
}
