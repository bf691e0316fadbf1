// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * A key that has another value or lease in a second state than in a first.
 *
 * @param first {@code null} if the key does not exist in the first state
 * @param second {@code null} if it does not exist in the second
 */
public record Difference(
        ByteString key, @Nullable KeyValue first, @Nullable KeyValue second) {}
