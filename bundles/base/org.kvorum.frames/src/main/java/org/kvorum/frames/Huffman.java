// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

/**
 * Decodes strings that are compressed with the Huffman code of HPACK (RFC 7541, appendix B).
 *
 * <p>The code is canonical: codes of the same length are consecutive numbers, in the order of their symbols. So the
 * lengths determine all codes.
 */
final class Huffman {
    private static final int LENGTH_MIN = 5;
    private static final int LENGTH_MAX = 30;
    private static final int END = 256;

    /**
     * The length of each symbol's code, as a letter: A is 5. The last one is the end of the string, which never occurs.
     */
    private static final String LENGTHS =
            "ISXXXXXXXTZXXZXXXXXXXXZXXXXXXXXXBFFHIBDGFFDGDBBBAAABBBBBBBCDKBHFIBCCCCCCCCCCCCCCCCCCCCCCDCDIOIJBKABABABBBACCBBBABCBAABCCCCCKGJIX"
                    + "PRPPRRRSRSSSSSTSTTRSTSSSSQRSRSSTRQPRRSSQSRRTQRSSQQRQSRSSPRRRSRRSVVPORSRUVVVWWVTUOQVWWVWTQQVVXWWWPTPQRQQSRRUUTTVSVWVVWWWWWXWWWWWVZ";

    /** All symbols, ordered by the length of their code. */
    private static final short[] SYMBOLS = new short[END + 1];

    /**
     * For each length, the smallest number that is too large for a code of this length, and the difference between a
     * code and its position in the table.
     */
    private static final int[] LIMITS = new int[LENGTH_MAX + 1];

    private static final int[] OFFSETS = new int[LENGTH_MAX + 1];

    static {
        int code = 0;
        int position = 0;
        for (int length = LENGTH_MIN; length <= LENGTH_MAX; length++) {
            code <<= 1;
            OFFSETS[length] = code - position;
            for (int symbol = 0; symbol <= END; symbol++) {
                if (LENGTHS.charAt(symbol) - 'A' + LENGTH_MIN == length) {
                    SYMBOLS[position++] = (short) symbol;
                    code++;
                }
            }
            LIMITS[length] = code;
        }
    }

    private Huffman() {}

    /**
     * Decodes the next {@code length} bytes of the buffer into the target, which must have space for eight fifths of
     * them. Returns the number of decoded bytes.
     *
     * @throws Http2Error if the code is invalid
     */
    static int decode(FrameInput in, int length, byte[] target) throws Http2Error {
        int count = 0;
        long bits = 0;
        int available = 0;
        for (int read = 0; read < length || available >= LENGTH_MIN; ) {
            while (available < LENGTH_MAX && read < length) {
                bits = bits << 8 | in.u8();
                available += 8;
                read++;
            }
            int taken = codeLength(bits, available);
            if (taken == 0) {
                break;
            }
            int code = (int) (bits >>> (available - taken)) & ((1 << taken) - 1);
            int symbol = SYMBOLS[code - OFFSETS[taken]];
            if (symbol == END) {
                throw invalid();
            }
            target[count++] = (byte) symbol;
            available -= taken;
        }
        // The rest of the last byte must be filled with ones.
        int padding = (1 << available) - 1;
        if (available > 7 || ((int) bits & padding) != padding) {
            throw invalid();
        }
        return count;
    }

    /** Returns the length of the first code, 0 if it is not complete. */
    private static int codeLength(long bits, int available) {
        for (int length = LENGTH_MIN; length <= Math.min(available, LENGTH_MAX); length++) {
            int code = (int) (bits >>> (available - length)) & ((1 << length) - 1);
            if (code < LIMITS[length]) {
                return length;
            }
        }
        return 0;
    }

    private static Http2Error invalid() {
        return new Http2Error(Http2Error.COMPRESSION, "a header has an invalid Huffman code");
    }
}
