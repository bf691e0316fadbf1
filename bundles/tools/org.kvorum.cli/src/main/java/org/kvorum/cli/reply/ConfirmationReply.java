// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

/**
 * A confirmation without further data.
 *
 * @param protobuf the message
 * @param hasFields whether the header can be printed as fields
 * @param text the line of the simple format
 */
public record ConfirmationReply(Message protobuf, boolean hasFields, String text) implements Reply {
    /** Returns a confirmation for all formats. */
    public static ConfirmationReply of(Message message, String text) {
        return new ConfirmationReply(message, true, text);
    }

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(text);
    }

    @Override
    public void fields(Fields fields) {
        if (!hasFields) {
            Reply.super.fields(fields);
        }
        fields.header((ResponseHeader)
                protobuf.getField(protobuf.getDescriptorForType().findFieldByName("header")));
    }
}
