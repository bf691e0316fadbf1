// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kvorum.api.kv.PrefixSize;

/**
 * How much free space a member has for its data, how long that will last, and what fills it. The member measures this
 * every few seconds.
 *
 * @param forecasts one for each limit that applies; empty before the first measurement
 * @param prefixes the prefixes with the most bytes, the largest first. Not every client may see these names
 * @param disk what fills the disk of {@link Limit#DISK}
 */
public record SpaceStatus(List<Forecast> forecasts, List<PrefixSize> prefixes, DiskUsage disk) {
    /** The status before the first measurement. */
    public static final SpaceStatus UNKNOWN = new SpaceStatus(List.of(), List.of(), DiskUsage.UNKNOWN);

    /** Copies the lists. */
    public SpaceStatus {
        forecasts = List.copyOf(forecasts);
        prefixes = List.copyOf(prefixes);
    }

    /** Returns the forecast for the limit; empty if there is no quota, or the disk does not report its free space. */
    public Optional<Forecast> of(Limit limit) {
        return forecasts.stream().filter(each -> each.limit() == limit).findFirst();
    }

    /** Returns the forecast for the limit that will be reached first; empty if the data does not grow. */
    public Optional<Forecast> soonest() {
        return forecasts.stream().filter(Forecast::fills).min(Comparator.comparingLong(Forecast::secondsUntilFull));
    }

    /**
     * What fills a disk. All sizes are 0 if that is unknown.
     *
     * @param databaseBytes the database, and the other files of the member that are not the WAL
     * @param walBytes the WAL
     * @param otherBytes all files outside the directories of the member, including its quarantine
     */
    public record DiskUsage(long databaseBytes, long walBytes, long otherBytes) {
        /** The usage of a disk that does not report it. */
        public static final DiskUsage UNKNOWN = new DiskUsage(0, 0, 0);

        /** Returns whether a smaller database would help: it has a fifth of the used space, or that is unknown. */
        public boolean isDatabaseLarge() {
            return isLarge(databaseBytes);
        }

        /** Returns how to free space other than in the database, as phrases in the imperative. */
        public List<String> otherRemedies() {
            var remedies = new ArrayList<String>();
            if (0 < otherBytes && isLarge(otherBytes)) {
                remedies.add("remove other files from its disk");
            }
            if (0 < walBytes && isLarge(walBytes)) {
                remedies.add("lower --max-wals and --snapshot-count");
            }
            remedies.add("enlarge its disk");
            return remedies;
        }

        private boolean isLarge(long bytes) {
            return (databaseBytes + walBytes + otherBytes) / 5 <= bytes;
        }
    }

    /** A limit for the size of the data. */
    public enum Limit {
        /** {@code --quota-backend-bytes}. */
        QUOTA,
        /** The share of the heap for keys, their revisions and leases. */
        HEAP,
        /** The disk of the data directory, or that of the WAL if it has less free space. */
        DISK;

        /** Returns the name in lower case, as in logs and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * When a limit will be reached.
     *
     * @param limit which limit
     * @param freeBytes the bytes that are left now; 0 if the limit is reached
     * @param secondsUntilFull how long they will last; 0 if the limit is reached, {@link #NEVER} without growth
     */
    public record Forecast(Limit limit, long freeBytes, long secondsUntilFull) {
        /** The time until full if the data does not grow. */
        public static final long NEVER = Long.MAX_VALUE;

        /** Returns whether the limit is reached, or will be. */
        public boolean fills() {
            return secondsUntilFull != NEVER;
        }
    }
}
