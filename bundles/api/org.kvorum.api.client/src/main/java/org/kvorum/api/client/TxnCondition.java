// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * A condition of a transaction: for every key in the range, {@code target relation operand} must hold. A missing key
 * has revisions and version 0, and no value equals it.
 *
 * @param keys the keys
 * @param target what is compared
 * @param relation how the stored value must compare with the operand
 * @param number the operand; 0 if a value is compared
 * @param value the operand if a value is compared, else empty
 */
public record TxnCondition(KeyRange keys, Target target, Relation relation, long number, Bytes value) {
    /** The field to compare. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    /** How the stored value must compare with the operand. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /** Returns the condition that the key exists. */
    public static TxnCondition exists(String key) {
        return number(Bytes.utf8(key), Target.CREATE_REVISION, Relation.GREATER, 0);
    }

    /** Returns the condition that the key does not exist. */
    public static TxnCondition absent(String key) {
        return number(Bytes.utf8(key), Target.CREATE_REVISION, Relation.EQUAL, 0);
    }

    /** Returns the condition that the key has this value. */
    public static TxnCondition valueIs(String key, String value) {
        return new TxnCondition(KeyRange.single(Bytes.utf8(key)), Target.VALUE, Relation.EQUAL, 0, Bytes.utf8(value));
    }

    /** Returns the condition that {@code revision} was the last change of the key. */
    public static TxnCondition modRevisionIs(String key, long revision) {
        return number(Bytes.utf8(key), Target.MOD_REVISION, Relation.EQUAL, revision);
    }

    /** Returns the condition that the entry has not changed since it was read. */
    public static TxnCondition unchanged(KvEntry entry) {
        return number(entry.key(), Target.MOD_REVISION, Relation.EQUAL, entry.modRevision());
    }

    /** Returns the condition that compares a number of one key. */
    public static TxnCondition number(Bytes key, Target target, Relation relation, long number) {
        return new TxnCondition(KeyRange.single(key), target, relation, number, Bytes.EMPTY);
    }
}
