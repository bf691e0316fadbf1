// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.KeyValue;

/** Encodes and decodes records, and reads only the necessary fields. */
final class RecordCodec {
    private static final int KEY = 1;
    private static final int VALUE = 5;
    private static final int LEASE = 6;
    private static final int EVENT_KV = 2;

    private RecordCodec() {}

    /**
     * A stored pair and its watch event. The pair is a part of the event's array, so the value is copied only once.
     *
     * @param keyValue the encoded {@code mvccpb.KeyValue}
     * @param event the encoded {@code mvccpb.Event} of type PUT
     */
    record EncodedPut(Bytes keyValue, Bytes event) {}

    /** The fields of a record that the index stores, and its lease. */
    record Header(Bytes key, long create, long version, long lease) {}

    /** Returns the encoded size of the key and its revisions in a record. */
    static int keyBytes(int keyLength, long create, long mod, long version) {
        return bytesSize(keyLength) + varintSize(create) + varintSize(mod) + varintSize(version);
    }

    static int keyBytes(KeyState entry) {
        return keyBytes(entry.key().length, entry.create(), entry.mod(), entry.version());
    }

    /** Returns the encoded size of value and lease in a record. */
    static int valueBytes(Bytes value, long lease) {
        return bytesSize(value.length()) + varintSize(lease);
    }

    static EncodedPut encodePut(KeyState entry, Bytes value, long lease) {
        var key = entry.key();
        int length = keyBytes(key.length, entry.create(), entry.mod(), entry.version()) + valueBytes(value, lease);
        int prefix = 1 + WireWriter.varintSize(length);
        var array = new byte[prefix + length];
        int at = tagged(array, 0, EVENT_KV << 3 | 2, length);
        at = bytes(array, at, KEY, key, 0, key.length);
        at = varint(array, at, 2, entry.create());
        at = varint(array, at, 3, entry.mod());
        at = varint(array, at, 4, entry.version());
        at = bytes(array, at, VALUE, Backing.array(value), Backing.offset(value), value.length());
        at = varint(array, at, LEASE, lease);
        assert at == array.length;
        return new EncodedPut(Bytes.wrap(array, prefix, length), Bytes.wrap(array));
    }

    /** Encodes the pair without its value, from the index alone; the key must have no lease. */
    static Bytes encodeWithoutValue(KeyState entry) {
        assert !entry.isLeased() : "the lease is in the record";
        var key = entry.key();
        var array = new byte[keyBytes(entry)];
        int at = bytes(array, 0, KEY, key, 0, key.length);
        at = varint(array, at, 2, entry.create());
        at = varint(array, at, 3, entry.mod());
        varint(array, at, 4, entry.version());
        return Bytes.wrap(array);
    }

    /** Removes the value from an encoded pair. */
    static Bytes dropValue(Bytes keyValue) {
        var kv = KeyValue.decode(keyValue);
        return new KeyValue(kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), Bytes.EMPTY, kv.lease())
                .encode();
    }

    /** Returns the stored form of a deletion. */
    static Bytes encodeTombstone(byte[] key) {
        var array = new byte[bytesSize(key.length)];
        bytes(array, 0, KEY, key, 0, key.length);
        return Bytes.wrap(array);
    }

    /** Decodes all fields except for the value. */
    static Header header(Bytes record) {
        Bytes key = Bytes.EMPTY;
        long create = 0;
        long version = 0;
        long lease = 0;
        var in = new WireReader(record);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + KEY -> key = in.bytes();
                case VARINT + 2 -> create = in.varint();
                case VARINT + 4 -> version = in.varint();
                case VARINT + LEASE -> lease = in.varint();
                default -> in.skip();
            }
        }
        return new Header(key, create, version, lease);
    }

    static Bytes key(Bytes record) {
        return WireReader.findBytes(KEY, record);
    }

    static Bytes value(Bytes record) {
        return WireReader.findBytes(VALUE, record);
    }

    static long lease(Bytes record) {
        return WireReader.findNumber(LEASE, record);
    }

    private static int bytesSize(int length) {
        return length == 0 ? 0 : 1 + WireWriter.varintSize(length) + length;
    }

    private static int varintSize(long value) {
        return value == 0 ? 0 : 1 + WireWriter.varintSize(value);
    }

    private static int bytes(byte[] target, int at, int field, byte[] source, int offset, int length) {
        if (length == 0) {
            return at;
        }
        int start = tagged(target, at, field << 3 | 2, length);
        System.arraycopy(source, offset, target, start, length);
        return start + length;
    }

    private static int varint(byte[] target, int at, int field, long value) {
        return value == 0 ? at : tagged(target, at, field << 3, value);
    }

    private static int tagged(byte[] target, int start, int tag, long value) {
        int at = start;
        target[at++] = (byte) tag;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }
}
