// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.KvEntry;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;

/** Reads the parts that many of etcd's messages have. All methods throw {@link WireFormatException} for bad input. */
public final class Messages {
    private Messages() {}

    /** Returns the revision in the header of a response. */
    public static long revision(Bytes response) {
        return WireReader.findNumber(3, WireReader.findMessageOrEmpty(1, response));
    }

    /** Returns all values of a repeated field of strings. */
    public static List<String> strings(int field, Bytes message) {
        return WireReader.findAll(field, message).stream()
                .map(Bytes::toStringUtf8)
                .toList();
    }

    /** Decodes a {@code mvccpb.KeyValue}. The entry has its own bytes, so a cache does not keep the whole response. */
    public static KvEntry entry(Bytes encoded) {
        var pair = org.kvorum.command.KeyValue.decode(encoded);
        return new KvEntry(
                pair.key().compact(),
                pair.value().compact(),
                pair.createRevision(),
                pair.modRevision(),
                pair.version(),
                pair.lease());
    }

    /** Decodes a {@code mvccpb.KeyValue} that may be missing. */
    public static Optional<KvEntry> optionalEntry(@Nullable Bytes encoded) {
        return encoded == null ? Optional.empty() : Optional.of(entry(encoded));
    }

    /** Encodes an entry as a {@code mvccpb.KeyValue}. */
    public static Bytes encode(KvEntry entry) {
        return new org.kvorum.command.KeyValue(
                        entry.key(),
                        entry.createRevision(),
                        entry.modRevision(),
                        entry.version(),
                        entry.value(),
                        entry.lease())
                .encode();
    }
}
