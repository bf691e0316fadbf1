// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.mirror;

import com.google.protobuf.ByteString;

/**
 * Replaces the prefix of keys.
 *
 * @param prefix the prefix that all keys have
 * @param replacement the prefix in the other cluster
 */
record Renaming(ByteString prefix, ByteString replacement) {
    ByteString of(ByteString key) {
        return replacement.concat(key.substring(prefix.size()));
    }
}
