// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * Reads one protobuf message field by field, without copying: byte fields are returned as slices of the message. It
 * accepts the same bytes as Go's protobuf library, which etcd uses.
 *
 * <pre>{@code
 * var in = new WireReader(message);
 * while (in.next()) {
 *     switch (in.tag()) {
 *         case BYTES + 1 -> key = in.bytes();
 *         case VARINT + 2 -> revision = in.varint();
 *         case BYTES + 3 -> options = in.merged(options);
 *         default -> in.skip();
 *     }
 * }
 * }</pre>
 *
 * <p>A decoder has protobuf's semantics if it follows these rules:
 *
 * <ul>
 *   <li>It selects by {@link #tag()}, because a known number with another wire type is an unknown field.
 *   <li>It reads to the end, and validates a value only then, because the last value of a field counts.
 *   <li>It reads an embedded message that is not repeated with {@link #merged}, because the parts of such a field are
 *       merged.
 *   <li>It also decodes the strings and messages that it does not need, because they make the whole message invalid if
 *       they are malformed.
 * </ul>
 *
 * <p>After each successful {@link #next()} exactly one of the value methods or {@link #skip()} must be called. Every
 * method throws {@link WireFormatException} for malformed input, also when the wire type is not the one asked for.
 */
public final class WireReader {
    private static final int FIELD_BITS = 29;
    private static final int FIELD_MAX = (1 << FIELD_BITS) - 1;

    /** The wire type of numbers, bools and enums in a {@link #tag()}. */
    public static final int VARINT = 0;

    /** The wire type of bytes, strings, messages and packed numbers in a {@link #tag()}. */
    public static final int BYTES = 2 << FIELD_BITS;

    private static final int FIXED64 = 1 << FIELD_BITS;
    private static final int GROUP_BEGIN = 3 << FIELD_BITS;
    private static final int GROUP_END = 4 << FIELD_BITS;
    private static final int FIXED32 = 5 << FIELD_BITS;

    /** The deepest nesting of groups that Go skips. */
    private static final int GROUPS_MAX = 10_001;

    private final byte[] array;
    private final int base;
    private final int end;
    private int position;
    private int tag;

    /** Contains the last result of {@link #merged} that had several parts. */
    private @Nullable WireWriter parts;

    /** Creates a reader at the start of the message. */
    public WireReader(Bytes message) {
        this.array = Backing.array(message);
        this.base = Backing.offset(message);
        this.end = base + message.length();
        this.position = base;
    }

    /** Checks a message whose fields are not needed, and contain no text and no message. */
    public static void check(Bytes message) {
        var in = new WireReader(message);
        while (in.next()) {
            in.skip();
        }
    }

    /**
     * Looks up one field that contains bytes; empty if it is missing. Like all look-ups, it reads the whole message.
     */
    public static Bytes findBytes(int field, Bytes message) {
        var found = Bytes.EMPTY;
        var in = new WireReader(message);
        while (in.seek(BYTES + field)) {
            found = in.bytes();
        }
        return found;
    }

    /** Looks up one field that contains text; empty if it is missing. */
    public static String findText(int field, Bytes message) {
        var found = "";
        var in = new WireReader(message);
        while (in.seek(BYTES + field)) {
            found = in.string();
        }
        return found;
    }

    /** Looks up one field that contains a number; 0 if it is missing. */
    public static long findNumber(int field, Bytes message) {
        long found = 0;
        var in = new WireReader(message);
        while (in.seek(VARINT + field)) {
            found = in.varint();
        }
        return found;
    }

    /** Looks up one field that contains a message, and merges its parts; {@code null} if it is missing. */
    public static @Nullable Bytes findMessage(int field, Bytes message) {
        Bytes found = null;
        var in = new WireReader(message);
        while (in.seek(BYTES + field)) {
            found = in.merged(found);
        }
        return found;
    }

    /** Looks up a message like {@link #findMessage}; empty if it is missing. */
    public static Bytes findMessageOrEmpty(int field, Bytes message) {
        var found = findMessage(field, message);
        return found == null ? Bytes.EMPTY : found;
    }

    /** Returns all values of a repeated field of bytes or messages. */
    public static List<Bytes> findAll(int field, Bytes message) {
        return findAll(field, message, WireReader::bytes);
    }

    /** Returns all values of a repeated length-delimited field; {@code read} reads one, such as {@link #string}. */
    public static <T> List<T> findAll(int field, Bytes message, Function<WireReader, T> read) {
        var found = new ArrayList<T>();
        var in = new WireReader(message);
        while (in.seek(BYTES + field)) {
            found.add(read.apply(in));
        }
        return found;
    }

    /** Returns all values of a repeated varint field, packed or not. */
    public static List<Long> findNumbers(int field, Bytes message) {
        var found = new ArrayList<Long>();
        var in = new WireReader(message);
        while (in.next()) {
            if (in.tag() == VARINT + field || in.tag() == BYTES + field) {
                in.varints(found::add);
            } else {
                in.skip();
            }
        }
        return found;
    }

    /** Moves to the next field; returns {@code false} at the end of the message. */
    public boolean next() {
        if (position == end) {
            return false;
        }
        long raw = rawTag(FIELD_MAX);
        tag = wireType(raw) | (int) (raw >>> 3);
        return true;
    }

    /** Returns the sum of the wire type and the number of the current field, such as {@code BYTES + 1}. */
    public int tag() {
        return tag;
    }

    /** Returns the number of the current field. */
    public int field() {
        return tag & FIELD_MAX;
    }

    /**
     * Returns the current field as a varint: int64, uint64, and int32, uint32 and enums sign- or zero-extended as
     * written.
     */
    public long varint() {
        expect(VARINT);
        return rawVarint();
    }

    /** Returns the current field as an int32, uint32 or enum number. */
    public int int32() {
        return (int) varint();
    }

    /** Returns the current field as a bool. */
    public boolean bool() {
        return varint() != 0;
    }

    /** Returns the current field as bytes, or as one element of a repeated message, sharing the message's array. */
    public Bytes bytes() {
        expect(BYTES);
        int length = rawLength();
        var value = Bytes.wrap(array, position, length);
        position += length;
        return value;
    }

    /** Returns the current field as a string of proto3, which must be UTF-8. */
    public String string() {
        var bytes = bytes();
        var text = bytes.toStringUtf8();
        // Malformed bytes have become the replacement character, which a valid text may contain as well.
        if (text.indexOf('\ufffd') >= 0) {
            try {
                StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(array, Backing.offset(bytes), bytes.length()));
            } catch (CharacterCodingException e) {
                throw new WireFormatException(located("field " + field() + " is not UTF-8"), e);
            }
        }
        return text;
    }

    /**
     * Returns the current field, an embedded message, merged into its earlier parts. Copies only if there are several
     * parts, and each part once, unless the caller merges another field in between.
     *
     * @param earlier the result for the last occurrence of the field; {@code null} or empty for the first one
     */
    @SuppressWarnings("ReferenceEquality")
    public Bytes merged(@Nullable Bytes earlier) {
        var part = bytes();
        if (earlier == null || earlier.isEmpty()) {
            return part;
        }
        // Messages merge by concatenation, if each is complete by itself.
        check(part);
        var joined = parts;
        if (joined == null || joined.backingArray() != Backing.array(earlier) || joined.length() != earlier.length()) {
            check(earlier);
            joined = new WireWriter(earlier.length() + part.length()).raw(earlier);
            parts = joined;
        }
        return joined.raw(part).toBytesInPlace();
    }

    /** Passes on every number of a repeated field: one number, or several if they are packed. */
    public void varints(LongConsumer each) {
        if (wireType() != BYTES) {
            each.accept(varint());
            return;
        }
        int length = rawLength();
        int stop = position + length;
        while (position < stop) {
            each.accept(rawVarint());
        }
        if (position != stop) {
            throw malformed("packed field " + field() + " exceeds its length");
        }
    }

    /** Skips the current field, whatever its type. */
    public void skip() {
        if (wireType() == GROUP_BEGIN) {
            skipGroup();
        } else {
            skipValue(wireType());
        }
    }

    private boolean seek(int wanted) {
        while (next()) {
            if (tag == wanted) {
                return true;
            }
            skip();
        }
        return false;
    }

    private void skipValue(int wireType) {
        switch (wireType) {
            case VARINT -> rawVarint();
            case FIXED64 -> advance(Long.BYTES);
            case BYTES -> advance(rawLength());
            case FIXED32 -> advance(Integer.BYTES);
            default -> throw malformed("unexpected wire type " + (wireType >>> FIELD_BITS));
        }
    }

    private void skipGroup() {
        var open = new ArrayDeque<Long>();
        open.push((long) field());
        while (!open.isEmpty()) {
            // Within a group, Go allows larger numbers.
            long raw = rawTag(Integer.MAX_VALUE);
            switch (wireType(raw)) {
                case GROUP_BEGIN -> {
                    if (open.size() == GROUPS_MAX) {
                        throw malformed("groups are nested too deep");
                    }
                    open.push(raw >>> 3);
                }
                case GROUP_END -> {
                    if (open.pop() != raw >>> 3) {
                        throw malformed("mismatched end-group tag");
                    }
                }
                default -> skipValue(wireType(raw));
            }
        }
    }

    private int wireType() {
        return tag & ~FIELD_MAX;
    }

    private static int wireType(long rawTag) {
        return (int) rawTag << FIELD_BITS;
    }

    private void expect(int wireType) {
        if (wireType() != wireType) {
            throw malformed("field " + field() + " has wire type " + (tag >>> FIELD_BITS) + ", expected "
                    + (wireType >>> FIELD_BITS));
        }
    }

    private long rawTag(int fieldMax) {
        long raw = rawVarint();
        if (raw >>> 3 == 0 || fieldMax < raw >>> 3) {
            throw malformed("invalid tag");
        }
        return raw;
    }

    private int rawLength() {
        long length = rawVarint();
        if (length < 0 || end - position < length) {
            throw malformed("length " + length + " exceeds the message");
        }
        return (int) length;
    }

    private void advance(int count) {
        if (end - position < count) {
            throw malformed("truncated field " + field());
        }
        position += count;
    }

    private long rawVarint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (position == end) {
                throw malformed("truncated varint");
            }
            byte next = array[position++];
            value |= (long) (next & 0x7f) << shift;
            // The tenth byte has space for one bit.
            if (next >= 0 && (shift < Long.SIZE - 1 || next <= 1)) {
                return value;
            }
        }
        throw malformed("varint of more than 64 bits");
    }

    private WireFormatException malformed(String what) {
        return new WireFormatException(located(what));
    }

    private String located(String what) {
        return "malformed message: " + what + " at offset " + (position - base) + " of " + (end - base);
    }
}
