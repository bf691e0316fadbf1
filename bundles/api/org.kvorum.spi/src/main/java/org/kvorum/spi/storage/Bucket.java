// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.storage;

import org.jspecify.annotations.Nullable;

/**
 * A named, ordered map of byte strings. Names and contents are the same as in etcd's database.
 *
 * <p>An engine must accept any name, not only the constants of this class. Buckets are never created or deleted
 * explicitly: one that has no records is empty. Keys are ordered by {@link org.kvorum.bytes.Bytes#compareTo}: as
 * unsigned bytes, with a key before all longer keys that begin with it.
 *
 * @param name the name, ASCII
 */
public record Bucket(String name) {
    /** Revisions to encoded pairs. */
    public static final Bucket KEY = new Bucket("key");

    /** Consistent index, term, membership state, compaction progress. */
    public static final Bucket META = new Bucket("meta");

    /** Leases by id. */
    public static final Bucket LEASE = new Bucket("lease");

    /** Active alarms. */
    public static final Bucket ALARM = new Bucket("alarm");

    /** Cluster version and downgrade job. */
    public static final Bucket CLUSTER = new Bucket("cluster");

    /** Members by id. */
    public static final Bucket MEMBERS = new Bucket("members");

    /** Ids of removed members; they are never used again. */
    public static final Bucket MEMBERS_REMOVED = new Bucket("members_removed");

    /** Whether authentication is enabled, and its revision. */
    public static final Bucket AUTH = new Bucket("auth");

    /** Users by name. */
    public static final Bucket AUTH_USERS = new Bucket("authUsers");

    /** Roles by name. */
    public static final Bucket AUTH_ROLES = new Bucket("authRoles");

    /** The backend's records about one store, such as its counters. Not part of the state, nor of {@link #all}. */
    public static final Bucket LOCAL = new Bucket("kvorum");

    /** Written out, because the generated methods are slow at their first use, which is the first write. */
    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || (other instanceof Bucket bucket && bucket.name.equals(name));
    }

    /** Returns all buckets, in byte order of their names. */
    public static java.util.List<Bucket> all() {
        return java.util.List.of(
                ALARM, AUTH, AUTH_ROLES, AUTH_USERS, CLUSTER, KEY, LEASE, MEMBERS, MEMBERS_REMOVED, META);
    }
}
