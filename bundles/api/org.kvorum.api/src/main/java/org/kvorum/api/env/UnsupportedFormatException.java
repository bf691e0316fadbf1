// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.env;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.Path;

/**
 * A file has content that this version does not know, and no checksum shows that it is corrupt. A newer version may
 * have written it, so it must not be changed, ignored or repaired.
 */
public final class UnsupportedFormatException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String finding;

    /** Creates an exception whose message names the file, what is unknown in it, and what to do. */
    public UnsupportedFormatException(Path file, String what) {
        super(file + ": " + what + "; if a newer version has written it, use that version; otherwise restore the file,"
                + " or replace this member");
        this.finding = file + ": " + what;
    }

    /** Returns the message without the remedy. */
    public String finding() {
        return finding;
    }
}
