// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.io.Closeable;
import java.io.IOException;

/** The responses to one request, on their own connection. Nothing is read until the caller asks for it. */
interface Responses extends Closeable {
    /** Ends a test that hangs. */
    int TIMEOUT_MILLIS = 300_000;

    /** An error that the member has sent. */
    final class Refusal extends IOException {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

    /** Adds the next message to the tally, or returns false at the end. */
    boolean next(Tally tally) throws IOException;

    /** Waits until the member responds. No message can be read after that. */
    void awaitFirstByte() throws IOException;
}
