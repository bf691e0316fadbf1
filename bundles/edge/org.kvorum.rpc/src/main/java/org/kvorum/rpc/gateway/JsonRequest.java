// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Converts a request from JSON to protobuf while it is read. There is no tree of its values, so time and memory are in
 * proportion to the text. Unknown fields and unknown names of enum values are ignored, as in etcd.
 */
final class JsonRequest {
    /** A conversion needs at most this many times the size of the text, temporarily. */
    static final int COPIES = 4;

    /** Enough for the deepest transaction that etcd accepts by default. */
    private static final int NESTING_MAX = 512;

    /** Longer numbers and larger exponents are rejected unread, because their conversion takes quadratic time. */
    private static final int DIGITS_MAX = 100;

    private static final int REASON_CHARS_MAX = 300;

    private final JsonReader in;

    private JsonRequest(Bytes json) {
        in = new JsonReader(new InputStreamReader(
                new ByteArrayInputStream(Backing.array(json), Backing.offset(json), json.length()),
                StandardCharsets.UTF_8.newDecoder()));
        in.setStrictness(Strictness.STRICT);
        in.setNestingLimit(NESTING_MAX);
    }

    /**
     * Returns the encoded message. A text of whitespace is an empty message.
     *
     * @throws InvalidProtocolBufferException if the text is not such a message, with the reason in one line
     */
    static Bytes encode(Descriptor type, Bytes json) throws InvalidProtocolBufferException {
        if (isBlank(json)) {
            return Bytes.EMPTY;
        }
        var out = new WireWriter(json.length());
        try {
            new JsonRequest(json).message(type, out);
        } catch (UncheckedIOException e) {
            throw e.getCause() instanceof CharacterCodingException
                    ? new InvalidProtocolBufferException("the text is not valid UTF-8")
                    : malformed(e.getCause());
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw malformed(e);
        }
        return out.toBytes();
    }

    private static boolean isBlank(Bytes json) {
        for (int i = 0; i < json.length(); i++) {
            if (!Character.isWhitespace(json.at(i))) {
                return false;
            }
        }
        return true;
    }

    /** Leaves out the advice to programmers in the further lines. */
    private static InvalidProtocolBufferException malformed(@Nullable Exception cause) {
        var line = String.valueOf(cause == null ? null : cause.getMessage())
                .lines()
                .findFirst()
                .orElse("");
        return new InvalidProtocolBufferException(line.substring(0, Math.min(line.length(), REASON_CHARS_MAX)));
    }

    private void message(Descriptor type, WireWriter out) {
        try {
            long fieldsSeen = 0;
            long oneofsSeen = 0;
            in.beginObject();
            while (in.hasNext()) {
                var field = find(type, in.nextName());
                if (field == null || in.peek() == JsonToken.NULL) {
                    in.skipValue();
                    continue;
                }
                var oneof = field.getContainingOneof();
                long oneofBit = oneof == null ? 0 : 1L << oneof.getIndex();
                if ((fieldsSeen & (1L << field.getIndex())) != 0 || (oneofsSeen & oneofBit) != 0) {
                    throw invalid("a second value");
                }
                fieldsSeen |= 1L << field.getIndex();
                oneofsSeen |= oneofBit;
                if (field.isRepeated()) {
                    in.beginArray();
                    while (in.hasNext()) {
                        value(field, out);
                    }
                    in.endArray();
                } else {
                    value(field, out);
                }
            }
            in.endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (var field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private void value(FieldDescriptor field, WireWriter out) throws IOException {
        int number = field.getNumber();
        switch (field.getType()) {
            case MESSAGE -> out.message(number, inner -> message(field.getMessageType(), inner));
            case BYTES -> out.bytesPresent(number, base64(string()));
            case STRING -> out.bytesPresent(number, utf8(string()));
            case BOOL -> out.varintPresent(number, in.nextBoolean() ? 1 : 0);
            case INT32 -> out.varintPresent(number, integer(in.nextString(), Integer.SIZE, true));
            case UINT32 -> out.varintPresent(number, integer(in.nextString(), Integer.SIZE, false));
            case INT64 -> out.varintPresent(number, integer(in.nextString(), Long.SIZE, true));
            case UINT64 -> out.varintPresent(number, integer(in.nextString(), Long.SIZE, false));
            case ENUM -> {
                var text = in.nextString();
                var named =
                        text.length() > DIGITS_MAX ? null : field.getEnumType().findValueByName(text);
                if (named != null) {
                    out.varintPresent(number, named.getNumber());
                } else if (!text.isEmpty() && (text.charAt(0) == '-' || Character.isDigit(text.charAt(0)))) {
                    out.varintPresent(number, integer(text, Integer.SIZE, true));
                }
            }
            default -> throw invalid("a value of the unsupported type " + field.getType());
        }
    }

    /** The reader would also return the digits of a number. */
    private String string() throws IOException {
        boolean quoted = in.peek() == JsonToken.STRING;
        var text = in.nextString();
        if (!quoted) {
            throw invalid("a number instead of a string");
        }
        return text;
    }

    private Bytes utf8(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw invalid("half of a surrogate pair");
        }
        return Bytes.utf8(text);
    }

    /** Like etcd, accepts both alphabets, no padding, and line ends, which many encoders write. */
    private Bytes base64(String text) {
        var joined = text.replace("\n", "").replace("\r", "");
        var decoder = joined.indexOf('-') < 0 && joined.indexOf('_') < 0 ? Base64.getDecoder() : Base64.getUrlDecoder();
        try {
            return Bytes.wrap(decoder.decode(joined));
        } catch (IllegalArgumentException e) {
            throw invalid("invalid Base64 (" + e.getMessage() + ")");
        }
    }

    private long integer(String text, int bits, boolean signed) {
        try {
            var decimal = text.length() > DIGITS_MAX ? null : new BigDecimal(text);
            if (decimal != null && Math.abs((long) decimal.scale()) <= DIGITS_MAX) {
                var value = decimal.toBigIntegerExact();
                if (signed ? value.bitLength() < bits : value.signum() >= 0 && value.bitLength() <= bits) {
                    return value.longValue();
                }
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid("a value that is not an integer");
        }
        throw invalid("a number out of range");
    }

    private IllegalArgumentException invalid(String what) {
        return new IllegalArgumentException(what + " at " + in.getPreviousPath());
    }
}
