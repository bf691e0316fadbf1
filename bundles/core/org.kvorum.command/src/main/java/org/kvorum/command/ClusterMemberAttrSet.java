// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Publishes a member's name and client URLs ({@code membershippb.ClusterMemberAttrSetRequest}).
 *
 * @param memberId the member
 * @param name its name
 * @param clientUrls its client URLs
 */
public record ClusterMemberAttrSet(long memberId, String name, List<String> clientUrls) implements Command {
    public ClusterMemberAttrSet {
        clientUrls = List.copyOf(clientUrls);
    }

    /** Reads the message. */
    public static ClusterMemberAttrSet decode(Bytes message) {
        var attributes = WireReader.findMessageOrEmpty(2, message);
        return new ClusterMemberAttrSet(
                WireReader.findNumber(1, message),
                WireReader.findText(1, attributes),
                WireReader.findAll(2, attributes, WireReader::string));
    }

    @Override
    public int field() {
        return 1301;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, memberId);
        out.message(2, attributes -> {
            attributes.string(1, name);
            clientUrls.forEach(url -> attributes.bytesPresent(2, Bytes.utf8(url)));
        });
    }
}
