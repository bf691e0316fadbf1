// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.kvorum.bytes.Bytes;

/**
 * Converts messages to the JSON of the gateway: original field names, no default values, 64-bit numbers as text.
 * Thread-safe.
 */
final class JsonMessages {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private JsonMessages() {}

    /** Returns the JSON of an encoded message. */
    static String decode(Descriptor type, Bytes message) {
        try {
            var bytes = message.asByteBuffer();
            return PRINTER.print(DynamicMessage.parseFrom(type, CodedInputStream.newInstance(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException("a handler returned a malformed " + type.getFullName(), e);
        }
    }
}
