// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

/**
 * A confirmation without further data.
 *
 * @param protobuf the message
 * @param text the line of the simple format
 */
public record ConfirmationReply(Message protobuf, String text) implements Reply {

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(text);
    }

    @Override
    public void fields(Fields fields) {
        fields.header((ResponseHeader)
                protobuf.getField(protobuf.getDescriptorForType().findFieldByName("header")));
    }
}
