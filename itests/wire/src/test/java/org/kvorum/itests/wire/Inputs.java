// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;

/** Makes inputs for a decoder from a seed: messages that no usual encoder writes, and corrupt ones. */
final class Inputs {
    private static final int DEPTH_MAX = 6;
    private static final long[] NUMBERS = {
        127, 128, 1L << 31, 1L << 32, (1L << 32) + 1, Long.MAX_VALUE, Long.MIN_VALUE, -1
    };
    private static final long[] FIELDS = {15, 2000, (1 << 29) - 1};
    private static final long[] INVALID_FIELDS = {0, 1 << 29, (1 << 29) + 1, 1L << 40};

    /** Nothing, keys, a URL, the replacement character, and a character of four bytes. */
    private static final String[] TEXTS = {"", "61", "62", "00", "687474703a2f2f613a31", "efbfbd", "f09f9880"};

    /** Not UTF-8: an invalid byte, an overlong form, a surrogate, a cut character, and a code above the last one. */
    private static final String[] BROKEN_TEXTS = {"ff", "c080", "eda080", "e282", "f4908080"};

    private final Random random;
    private boolean hostile;

    Inputs(long seed) {
        random = new Random(seed);
    }

    byte[] next(Descriptor type) {
        hostile = random.nextBoolean();
        return message(type, 0);
    }

    private byte[] message(Descriptor type, int depth) {
        var out = new ByteArrayOutputStream();
        var fields = type.getFields();
        FieldDescriptor field = null;
        for (int left = depth == DEPTH_MAX ? 0 : random.nextInt(depth == 0 ? 8 : 4); left > 0; left--) {
            if (fields.isEmpty() || oneIn(10)) {
                unknown(out, flaw() ? pick(INVALID_FIELDS) : pick(FIELDS), depth);
                continue;
            }
            if (field == null || !oneIn(3)) {
                field = fields.get(random.nextInt(fields.size()));
            }
            if (oneIn(15)) {
                unknown(out, field.getNumber(), depth);
            } else {
                known(out, field, depth);
            }
        }
        var bytes = out.toByteArray();
        if (bytes.length > 0 && flaw()) {
            if (oneIn(2)) {
                return Arrays.copyOf(bytes, random.nextInt(bytes.length));
            }
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return bytes;
    }

    private void known(ByteArrayOutputStream out, FieldDescriptor field, int depth) {
        long number = field.getNumber();
        switch (field.getType()) {
            case MESSAGE -> delimited(out, number, message(field.getMessageType(), depth + 1));
            case STRING, BYTES -> delimited(out, number, text());
            default -> {
                if (field.isRepeated() && oneIn(2)) {
                    var packed = new ByteArrayOutputStream();
                    for (int left = random.nextInt(4); left > 0; left--) {
                        varint(packed, number());
                    }
                    delimited(out, number, packed.toByteArray());
                } else {
                    varint(out, number << 3);
                    varint(out, number());
                }
            }
        }
    }

    /** Writes a field of any wire type. */
    private void unknown(ByteArrayOutputStream out, long number, int depth) {
        switch (flaw() ? 5 : random.nextInt(depth < DEPTH_MAX ? 5 : 4)) {
            case 0 -> {
                varint(out, number << 3);
                varint(out, number());
            }
            case 1 -> {
                varint(out, number << 3 | 1);
                out.writeBytes(new byte[8]);
            }
            case 2 -> delimited(out, number, text());
            case 3 -> {
                varint(out, number << 3 | 5);
                out.writeBytes(new byte[4]);
            }
            case 4 -> {
                varint(out, number << 3 | 3);
                for (int left = random.nextInt(3); left > 0; left--) {
                    unknown(out, 1 + random.nextInt(3), depth + 1);
                }
                varint(out, (flaw() ? number + 1 : number) << 3 | 4);
            }
            default -> varint(out, number << 3 | pick(new long[] {3, 4, 6, 7}));
        }
    }

    private void delimited(ByteArrayOutputStream out, long number, byte[] content) {
        varint(out, number << 3 | 2);
        varint(out, flaw() ? content.length + (1L << 32) : content.length);
        out.writeBytes(content);
    }

    /** Writes a number, sometimes with more bytes than it needs, or with more than 64 bits. */
    private void varint(ByteArrayOutputStream out, long value) {
        boolean overflow = flaw() && oneIn(2);
        int bytesMin = overflow ? 10 : oneIn(12) ? 2 + random.nextInt(9) : 1;
        long rest = value;
        for (int written = 1; written < bytesMin || rest >>> 7 != 0; written++) {
            out.write((int) rest | 0x80);
            rest >>>= 7;
        }
        out.write((int) rest | (overflow ? 2 << random.nextInt(7) : 0));
    }

    private long number() {
        return oneIn(6) ? pick(NUMBERS) : random.nextInt(oneIn(3) ? 20 : 3);
    }

    private byte[] text() {
        var texts = hostile && oneIn(6) ? BROKEN_TEXTS : TEXTS;
        return HexFormat.of().parseHex(texts[random.nextInt(texts.length)].repeat(oneIn(30) ? 130 : 1));
    }

    private long pick(long[] values) {
        return values[random.nextInt(values.length)];
    }

    private boolean flaw() {
        return hostile && oneIn(20);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
