// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.ArrayList;
import java.util.List;

/**
 * Bytes with variables of fixed width, so that an object costs one copy and a few hundred bytes of hashing. The source
 * is a text in which each character stands for one byte: for itself if it is below 256, otherwise for a byte of a
 * {@link #variable}. Immutable.
 */
final class Template {

    /** The things that share the value of a variable. */
    enum Scope {
        WORKLOAD,
        OBJECT,
        VERSION
    }

    /** The bytes of a variable. */
    enum Form {
        HEX,
        DIGITS,
        NAME,
        /** A name that no other object has, as long as there are fewer objects than names. */
        UNIQUE_NAME,
        /** Seconds since 1970 as a varint of five bytes. */
        TIME
    }

    private static final int WORKLOADS = 2_000;
    private static final String HEX = "0123456789abcdef";
    private static final String DIGITS = "0123456789";
    private static final String NAME = "bcdfghjklmnpqrstvwxz2456789";
    private static final long FIRST_SECOND = 1_790_000_000;
    private static final int OBJECTS_PER_SECOND = 10;
    private static final int VARIABLE = 0x4000;

    private record Slot(int offset, int length, Scope scope, Form form, int name) {}

    private final byte[] bytes;
    private final List<Slot> slots = new ArrayList<>();

    Template(String source) {
        bytes = new byte[source.length()];
        for (int start = 0, end; start < bytes.length; start = end) {
            char first = source.charAt(start);
            end = start + 1;
            if (first < VARIABLE) {
                bytes[start] = (byte) first;
                continue;
            }
            while (end < bytes.length && source.charAt(end) == first) {
                end++;
            }
            Scope scope = Scope.values()[(first >> 11) & 3];
            slots.add(new Slot(start, end - start, scope, Form.values()[(first >> 8) & 7], first & 0xff));
        }
    }

    /**
     * Returns the source of a variable.
     *
     * @param name from 0 to 255; variables with equal arguments have the same value, in all templates
     */
    @SuppressWarnings("EnumOrdinal") // only the constructor reads them
    static String variable(Scope scope, Form form, int name, int length) {
        return String.valueOf((char) (VARIABLE | scope.ordinal() << 11 | form.ordinal() << 8 | name))
                .repeat(length);
    }

    /** Returns the workload of an object. Objects that follow each other belong to different ones. */
    static int workload(long object) {
        return Math.floorMod(hash(object), WORKLOADS);
    }

    int length() {
        return bytes.length;
    }

    /** Returns a version of an object. */
    byte[] render(long object, int version) {
        byte[] out = bytes.clone();
        for (Slot slot : slots) {
            long owner = switch (slot.scope) {
                case WORKLOAD -> -1L - workload(object);
                case OBJECT -> object << 20;
                case VERSION -> (object << 20) + version;
            };
            long seed = hash(hash(owner) + slot.name);
            switch (slot.form) {
                case HEX -> random(out, slot, HEX, seed);
                case DIGITS -> random(out, slot, DIGITS, seed);
                case NAME -> random(out, slot, NAME, seed);
                case UNIQUE_NAME -> unique(out, slot, object);
                case TIME -> time(out, slot, FIRST_SECOND + object / OBJECTS_PER_SECOND + (seed & 63));
            }
        }
        return out;
    }

    private static void random(byte[] out, Slot slot, String alphabet, long seed) {
        long state = seed;
        for (int i = 0; i < slot.length; i++) {
            state = state * 6364136223846793005L + 1442695040888963407L;
            out[slot.offset + i] = (byte) alphabet.charAt((int) (((state >>> 32) * alphabet.length()) >>> 32));
        }
    }

    private static void unique(byte[] out, Slot slot, long object) {
        // The factor has no divisor in common with the size of the alphabet, so the last digits are a permutation.
        long rest = object * 1_000_000_007;
        for (int i = 0; i < slot.length; i++) {
            out[slot.offset + i] = (byte) NAME.charAt((int) (rest % NAME.length()));
            rest /= NAME.length();
        }
    }

    private static void time(byte[] out, Slot slot, long seconds) {
        for (int i = 0; i < slot.length; i++) {
            out[slot.offset + i] = (byte) (((seconds >>> (7 * i)) & 0x7f) | (i < slot.length - 1 ? 0x80 : 0));
        }
    }

    /** The finalizer of SplitMix64. */
    static long hash(long value) {
        long mixed = value + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
