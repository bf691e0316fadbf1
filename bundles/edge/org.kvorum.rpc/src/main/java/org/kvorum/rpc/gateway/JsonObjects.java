// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;

/** Splits a body into its JSON objects, with or without whitespace between them. */
final class JsonObjects {
    private ByteArrayOutputStream current = new ByteArrayOutputStream();
    private int depth;
    private boolean inString;
    private boolean escaped;

    /** Adds a part of the body and returns the objects that are now complete. */
    List<Bytes> feed(Bytes part) {
        var complete = new ArrayList<Bytes>(1);
        for (int i = 0; i < part.length(); i++) {
            byte next = part.at(i);
            if (depth == 0 && next != '{') {
                // whitespace, or invalid text between objects
                continue;
            }
            current.write(next);
            if (step(next)) {
                complete.add(Bytes.wrap(current.toByteArray()));
                clear();
            }
        }
        return complete;
    }

    /** Returns the size of the incomplete object. */
    int pendingBytes() {
        return current.size();
    }

    /** Forgets the incomplete object. */
    void clear() {
        current = new ByteArrayOutputStream();
    }

    /** Returns whether the byte ends an object. */
    private boolean step(byte next) {
        if (inString) {
            if (escaped) {
                escaped = false;
            } else if (next == '\\') {
                escaped = true;
            } else if (next == '"') {
                inString = false;
            }
            return false;
        }
        switch (next) {
            case '"' -> inString = true;
            case '{', '[' -> depth++;
            case '}', ']' -> {
                depth--;
                return depth == 0;
            }
            default -> {}
        }
        return false;
    }
}
