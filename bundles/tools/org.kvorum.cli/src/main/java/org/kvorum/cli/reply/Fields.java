// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.ByteString;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * Prints one field on each line.
 *
 * @param output the destination
 * @param hex whether ids are hexadecimal
 */
public record Fields(BufferedOutput output, boolean hex) {
    /** Prints a value without quotes. */
    public Fields plain(String name, Object value) {
        output.line("\"" + name + "\" : " + value);
        return this;
    }

    /** Prints bytes in quotes. */
    public Fields quoted(String name, ByteString value) {
        return plain(name, GoQuote.quote(value));
    }

    /** Prints a text in quotes. */
    public Fields quoted(String name, String value) {
        return plain(name, GoQuote.quote(value));
    }

    /** Prints an unsigned number. */
    public Fields unsigned(String name, long value) {
        return plain(name, Long.toUnsignedString(value));
    }

    /** Prints the ID of a member or of a cluster. */
    public Fields id(String name, long id) {
        return plain(name, hex ? Hex.id(id) : Long.toUnsignedString(id));
    }

    /** Prints the ID of a lease. */
    public Fields lease(String name, long id) {
        return plain(name, hex ? Hex.wide(id) : Long.toString(id));
    }

    /** Prints an empty line after a block. */
    public Fields blank() {
        output.line("");
        return this;
    }

    /** Prints the header of a response. */
    public Fields header(ResponseHeader header) {
        id("ClusterID", header.getClusterId());
        id("MemberID", header.getMemberId());
        if (header.getRevision() > 0) {
            plain("Revision", header.getRevision());
        }
        return unsigned("RaftTerm", header.getRaftTerm());
    }

    /** Prints a key, its revisions, value and lease. */
    public Fields pair(String prefix, KeyValue pair) {
        quoted(prefix + "Key", pair.getKey());
        plain(prefix + "CreateRevision", pair.getCreateRevision());
        plain(prefix + "ModRevision", pair.getModRevision());
        plain(prefix + "Version", pair.getVersion());
        quoted(prefix + "Value", pair.getValue());
        return lease(prefix + "Lease", pair.getLease());
    }
}
