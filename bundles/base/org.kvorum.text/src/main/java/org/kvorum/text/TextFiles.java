// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Turns the files that people write into text. */
public final class TextFiles {
    private TextFiles() {}

    /**
     * Decodes UTF-8, without the byte order mark that some editors write.
     *
     * @param where the file, for the message
     * @throws IOException if the bytes are not UTF-8, with the line
     */
    public static String decode(String where, byte[] content) throws IOException {
        var in = ByteBuffer.wrap(content);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(in).toString().replaceFirst("^\uFEFF", "");
        } catch (CharacterCodingException e) {
            int line = 1;
            for (int i = 0; i < in.position(); i++) {
                line += content[i] == '\n' ? 1 : 0;
            }
            throw new IOException(where + ": line " + line + " is not valid UTF-8; save the file in that encoding", e);
        }
    }
}
