// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.server.settings.ReleaseVersion;

/** The rules of {@code etcdutl migrate}. The known versions differ only in the record that names the version. */
final class StorageVersions {
    /** The key of that record in the bucket {@code meta}. */
    static final Bytes KEY = Bytes.utf8("storageVersion");

    /** The version of a database without the record. */
    static final ReleaseVersion UNRECORDED = new ReleaseVersion(3, 5);

    /** The field {@code downgrade_version_test} of {@code InternalRaftRequest}. */
    private static final int VERSION_TEST = 9900;

    private StorageVersions() {}

    /**
     * Returns the version of a database.
     *
     * @param record {@code null} if there is none
     * @param term that of its consistent index
     * @throws IOException if the database is older than etcd 3.5
     */
    static ReleaseVersion detect(@Nullable Bytes record, long term) throws IOException {
        var recorded = ReleaseVersion.parse(record == null ? "" : record.toStringUtf8());
        if (recorded.isEmpty() && term == 0) {
            throw new IOException("missing term information");
        }
        return recorded.orElse(UNRECORDED);
    }

    /** Returns the versions after {@code from}, up or down to {@code to}. Both have the same major version. */
    static List<String> steps(ReleaseVersion from, ReleaseVersion to) {
        int direction = Integer.signum(to.minor() - from.minor());
        return IntStream.rangeClosed(1, Math.abs(to.minor() - from.minor()))
                .mapToObj(step -> new ReleaseVersion(from.major(), from.minor() + step * direction).toString())
                .toList();
    }

    /**
     * Returns why a database cannot be migrated, with etcdutl's message; empty if it can.
     *
     * @param log the entries after the newest snapshot
     */
    static Optional<String> refusal(ReleaseVersion from, ReleaseVersion to, List<Entry> log) {
        var own = ReleaseVersion.own();
        var plan = "cannot create migration plan: ";
        if (from.major() != to.major()) {
            return Optional.of(plan + "changing major storage version is not supported");
        }
        if (own.compareTo(from) < 0 || own.compareTo(to) < 0) {
            var last = own.compareTo(from) < 0 ? from : own;
            var unknown = to.compareTo(from) < 0 ? from : new ReleaseVersion(last.major(), last.minor() + 1);
            return Optional.of(plan + "version \"" + unknown + "\" is not supported");
        }
        return log.stream()
                .flatMap(StorageVersions::requiredBy)
                .max(Comparator.naturalOrder())
                .filter(required -> to.compareTo(from) < 0 && to.compareTo(required) < 0)
                .map(required -> "cannot downgrade storage, WAL contains newer entries, as the target version (" + to
                        + ") is lower than the version (" + required + ") detected from WAL logs");
    }

    /** Returns the versions after 3.5 that an entry requires. Only {@code DowngradeVersionTestRequest} is that new. */
    private static Stream<ReleaseVersion> requiredBy(Entry entry) {
        var request = entry.type() == EntryType.NORMAL ? WireReader.findMessage(VERSION_TEST, entry.data()) : null;
        return request == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(new ReleaseVersion(3, 6)),
                        ReleaseVersion.parse(WireReader.findText(1, request)).stream());
    }
}
