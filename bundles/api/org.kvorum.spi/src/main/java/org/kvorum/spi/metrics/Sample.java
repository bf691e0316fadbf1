// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.metrics;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/** The value of one series at one point in time. */
@ProviderType
public sealed interface Sample {
    /** Returns the labels by name, in display order. */
    Map<String, String> labels();

    /** A number. */
    record Value(Map<String, String> labels, double value) implements Sample {}

    /**
     * Counts in buckets.
     *
     * @param labels the labels
     * @param buckets the buckets by ascending bound; the last one has no bound
     * @param sum the sum of all recorded values
     */
    record Distribution(Map<String, String> labels, List<Bucket> buckets, double sum) implements Sample {
        /** Copies the buckets. */
        public Distribution {
            buckets = List.copyOf(buckets);
        }

        /** Returns the number of recorded values. */
        public long count() {
            return buckets.getLast().count();
        }
    }

    /**
     * A bucket.
     *
     * @param upperBound the highest value counted here; infinite in the last bucket
     * @param count how many values are not above the bound
     */
    record Bucket(double upperBound, long count) {}
}
