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
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;

/**
 * Converts a long message to JSON while it is read. Handles only the fields that can be long, which are embedded
 * messages and byte strings; {@link JsonMessages} converts all others. The fields must be in the order of their
 * numbers, as every encoder writes them.
 */
final class JsonStream {
    private static final int LONG_BYTES = 64 * 1024;

    /** A multiple of three, so that Base64 needs no padding between two pieces. */
    private static final int BASE64_PIECE = 48 * 1024;

    /** The messages that are begun, the innermost first. */
    private final Deque<Open> open = new ArrayDeque<>();

    private final String before;
    private final String after;

    /** The bytes of the message that were converted before the current part. */
    private long offset;

    private static final class Open {
        private final Descriptor type;
        private final long end;
        private @Nullable FieldDescriptor last;

        Open(Descriptor type, long end) {
            this.type = type;
            this.end = end;
        }
    }

    /** Prepares the conversion of a message of this length, with a text before and after it. */
    JsonStream(Descriptor type, long length, String before, String after) {
        this.before = before;
        this.after = after;
        open.push(new Open(type, length));
    }

    /** Reads and converts at most so many further bytes of the message. Returns how many. May block. */
    int convert(LargeMessage message, int bytesMax, Consumer<Bytes> pieces) {
        var part = ByteBuffer.allocate(bytesMax);
        message.read(part);
        if (part.position() == 0) {
            throw new IllegalStateException("a response ends before its length");
        }
        convert(Bytes.wrap(part.array()).slice(0, part.position()), pieces);
        return part.position();
    }

    /** Converts the next part. It ends with a whole field, or with the length of an embedded message. */
    void convert(Bytes part, Consumer<Bytes> pieces) {
        var in = CodedInputStream.newInstance(Backing.array(part), Backing.offset(part), part.length());
        var out = new Pieces(pieces);
        try {
            out.text(offset == 0 ? before + "{" : "");
            while (!open.isEmpty()) {
                if (open.element().end == offset + in.getTotalBytesRead()) {
                    end(open.pop().last, out);
                    out.text(open.isEmpty() ? "}" + after : "}");
                } else if (in.isAtEnd()) {
                    break;
                } else {
                    field(open.element(), in, part.length(), out);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a response is not a valid message", e);
        }
        offset += part.length();
        out.flush();
    }

    private void field(Open message, CodedInputStream in, int partBytes, Pieces out) throws IOException {
        int tag = in.readTag();
        var field = message.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (field == null) {
            in.skipField(tag);
            return;
        }
        boolean goesOn = field.equals(message.last) && field.isRepeated();
        if (!goesOn) {
            end(message.last, out);
        }
        out.text(message.last == null ? "" : ",");
        message.last = field;
        if (!isLong(field)) {
            out.text(single(message.type, tag, in));
            return;
        }
        out.text(goesOn ? "" : "\"" + field.getName() + "\":" + (field.isRepeated() ? "[" : ""));
        int length = in.readRawVarint32();
        if (field.getJavaType() == JavaType.BYTE_STRING) {
            base64(length, in, out);
        } else if (length <= Math.min(LONG_BYTES, partBytes - in.getTotalBytesRead())) {
            out.text(JsonMessages.decode(field.getMessageType(), Bytes.wrap(in.readRawBytes(length))));
        } else {
            open.push(new Open(field.getMessageType(), offset + in.getTotalBytesRead() + length));
            out.text("{");
        }
    }

    private static boolean isLong(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE || field.getJavaType() == JavaType.BYTE_STRING;
    }

    private static void end(@Nullable FieldDescriptor last, Pieces out) {
        if (last != null && last.isRepeated()) {
            out.text("]");
        }
    }

    private static void base64(int length, CodedInputStream in, Pieces out) throws IOException {
        out.text("\"");
        for (int rest = length; rest > 0; rest -= BASE64_PIECE) {
            out.write(Base64.getEncoder().encode(in.readRawBytes(Math.min(rest, BASE64_PIECE))));
        }
        out.text("\"");
    }

    /** Returns the JSON of a short field with its name. */
    private static String single(Descriptor type, int tag, CodedInputStream in) throws IOException {
        var field = UnknownFieldSet.newBuilder();
        field.mergeFieldFrom(tag, in);
        ByteString encoded = field.build().toByteString();
        var object = JsonMessages.decode(type, Bytes.wrap(encoded.toByteArray()));
        return object.substring(1, object.length() - 1);
    }

    /** Cuts the text into pieces, which show that a slow client still reads. */
    private static final class Pieces {
        /** With the head of a chunk or a frame, it still fits into a network buffer of 64 KiB. */
        private static final int PIECE_BYTES = 63 * 1024;

        private final Consumer<Bytes> receiver;
        private final byte[] piece = new byte[PIECE_BYTES];
        private int filled;

        Pieces(Consumer<Bytes> receiver) {
            this.receiver = receiver;
        }

        void text(String text) {
            write(text.getBytes(StandardCharsets.UTF_8));
        }

        void write(byte[] source) {
            for (int at = 0; at < source.length; ) {
                int count = Math.min(source.length - at, PIECE_BYTES - filled);
                System.arraycopy(source, at, piece, filled, count);
                at += count;
                filled += count;
                if (filled == PIECE_BYTES) {
                    flush();
                }
            }
        }

        void flush() {
            if (filled > 0) {
                receiver.accept(Bytes.wrap(Arrays.copyOf(piece, filled)));
                filled = 0;
            }
        }
    }
}
