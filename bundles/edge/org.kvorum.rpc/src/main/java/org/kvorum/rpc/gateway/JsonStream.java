// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * Converts a long message to JSON while it is read. Handles only the fields that can be long, which are embedded
 * messages and byte strings; {@link JsonMessages} converts all others. The fields must be in the order of their
 * numbers, as every encoder writes them.
 */
final class JsonStream {
    private static final int LONG_BYTES = 64 * 1024;

    /** A multiple of three, so that Base64 needs no padding between two pieces. */
    private static final int BASE64_PIECE = 48 * 1024;

    private final CodedInputStream in;
    private final OutputStream out;

    JsonStream(CodedInputStream in, OutputStream out) {
        this.in = in;
        this.out = out;
    }

    /** Writes the message up to the end of the input or its current limit. */
    void write(Descriptor type) throws IOException {
        text("{");
        end(fields(type, null));
        text("}");
    }

    /** Writes the fields that follow {@code last}, which is {@code null} at first. Returns the new last field. */
    @Nullable
    FieldDescriptor fields(Descriptor type, @Nullable FieldDescriptor last) throws IOException {
        var before = last;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                in.skipField(tag);
                continue;
            }
            boolean goesOn = field.equals(before) && field.isRepeated();
            if (!goesOn) {
                end(before);
            }
            text(before == null ? "" : ",");
            if (isLong(field)) {
                text(goesOn ? "" : "\"" + field.getName() + "\":" + (field.isRepeated() ? "[" : ""));
                value(field);
            } else {
                text(single(type, tag));
            }
            before = field;
        }
        return before;
    }

    private static boolean isLong(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE || field.getJavaType() == JavaType.BYTE_STRING;
    }

    void end(@Nullable FieldDescriptor before) throws IOException {
        if (before != null && before.isRepeated()) {
            text("]");
        }
    }

    private void value(FieldDescriptor field) throws IOException {
        int length = in.readRawVarint32();
        if (field.getJavaType() == JavaType.BYTE_STRING) {
            base64(length);
        } else if (length <= LONG_BYTES) {
            text(JsonMessages.decode(field.getMessageType(), Bytes.wrap(in.readRawBytes(length))));
        } else {
            int limit = in.pushLimit(length);
            write(field.getMessageType());
            in.popLimit(limit);
        }
    }

    private void base64(int length) throws IOException {
        text("\"");
        for (int rest = length; rest > 0; rest -= BASE64_PIECE) {
            out.write(Base64.getEncoder().encode(in.readRawBytes(Math.min(rest, BASE64_PIECE))));
        }
        text("\"");
    }

    /** Returns the JSON of a short field with its name. */
    private String single(Descriptor type, int tag) throws IOException {
        var field = UnknownFieldSet.newBuilder();
        field.mergeFieldFrom(tag, in);
        ByteString encoded = field.build().toByteString();
        var object = JsonMessages.decode(type, Bytes.wrap(encoded.toByteArray()));
        return object.substring(1, object.length() - 1);
    }

    void text(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
