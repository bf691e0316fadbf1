// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Counts the fields of responses by name, without keeping them: one response can be larger than the heap. */
final class Tally {
    private final Map<String, Long> counts = new HashMap<>();
    private long valueBytes;
    private String reason = "";

    long count(String field) {
        return counts.getOrDefault(field, 0L);
    }

    /** Returns the size of all values and snapshot chunks. */
    long valueBytes() {
        return valueBytes;
    }

    /** Returns the reason of a canceled watch, or the message of an error in JSON. */
    String reason() {
        return reason;
    }

    /** Reads a protobuf message up to the limit of the stream. */
    void add(CodedInputStream in, Descriptor type) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            var name = field == null ? "" : field.getName();
            counts.merge(name, 1L, Long::sum);
            if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                add(in, field.getMessageType());
                in.popLimit(outer);
            } else if (isValue(name)) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                valueBytes += length;
            } else if (name.equals("cancel_reason")) {
                reason = in.readString();
            } else {
                in.skipField(tag);
            }
        }
    }

    /** Reads the JSON value of a field. */
    void add(JsonReader in, String name) throws IOException {
        if (in.peek() == JsonToken.BEGIN_ARRAY) {
            in.beginArray();
            while (in.hasNext()) {
                add(in, name);
            }
            in.endArray();
            return;
        }
        counts.merge(name, 1L, Long::sum);
        if (in.peek() == JsonToken.BEGIN_OBJECT) {
            in.beginObject();
            while (in.hasNext()) {
                add(in, in.nextName());
            }
            in.endObject();
        } else if (isValue(name)) {
            var base64 = in.nextString();
            int padding = base64.indexOf('=', base64.length() - 2);
            valueBytes += (padding < 0 ? base64.length() : padding) * 3L / 4;
        } else if (name.equals("cancel_reason") || name.equals("message")) {
            reason = in.nextString();
        } else {
            in.skipValue();
        }
    }

    private static boolean isValue(String name) {
        return name.equals("value") || name.equals("blob");
    }
}
