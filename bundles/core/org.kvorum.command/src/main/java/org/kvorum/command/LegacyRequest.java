// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.List;
import java.util.Set;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * A request to the etcd v2 store ({@code etcdserverpb.Request}). etcd 3.5 members still use it to publish their
 * attributes and the cluster version. Its other fields have no meaning any more and are ignored.
 *
 * @param requestId identifies the waiting caller on the member that proposed the request
 * @param method the HTTP method, such as {@code PUT}
 * @param path the path of the node
 * @param value the new value of the node
 */
public record LegacyRequest(long requestId, String method, String path, String value) implements Command {
    private static final Set<String> METHODS = Set.of("PUT", "POST", "DELETE", "QGET", "SYNC");

    /** Returns whether the method is one that etcd has written to its log. */
    boolean hasKnownMethod() {
        return METHODS.contains(method);
    }

    /** Reads the message. It is of proto2, whose strings may be any bytes. */
    public static LegacyRequest decode(Bytes message) {
        return new LegacyRequest(
                findNumber(1, message),
                findBytes(2, message).toStringUtf8(),
                findBytes(3, message).toStringUtf8(),
                findBytes(4, message).toStringUtf8());
    }

    @Override
    public int field() {
        return 2;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, requestId).string(2, method).string(3, path).string(4, value);
    }
}
