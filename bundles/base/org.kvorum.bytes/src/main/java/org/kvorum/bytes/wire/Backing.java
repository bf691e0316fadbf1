// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bytes.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.kvorum.bytes.Bytes;

/** Lets Kvorum's own bundles pass on {@link Bytes} without a copy. The supported API does not offer its array. */
public final class Backing {
    private static final VarHandle ARRAY = field("array", byte[].class);
    private static final VarHandle OFFSET = field("offset", int.class);

    private Backing() {}

    /** Returns the array that holds the bytes; it must never be written to. */
    public static byte[] array(Bytes bytes) {
        return (byte[]) ARRAY.get(bytes);
    }

    /** Returns where in {@link #array} the bytes begin. */
    public static int offset(Bytes bytes) {
        return (int) OFFSET.get(bytes);
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(Bytes.class, MethodHandles.lookup())
                    .findVarHandle(Bytes.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot access Bytes." + name, e);
        }
    }
}
