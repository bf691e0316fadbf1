// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tls;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The contents of some files at the time when they were read. Two of these objects are equal if no file has changed in
 * between.
 *
 * @param bytes the contents of the files that could be read
 * @param problems the reasons why the others could not be read
 */
public record FileContents(Map<String, ByteBuffer> bytes, Map<String, String> problems) {
    static FileContents read(List<String> names) {
        var bytes = new HashMap<String, ByteBuffer>();
        var problems = new HashMap<String, String>();
        for (var name : names) {
            try {
                bytes.put(name, ByteBuffer.wrap(Files.readAllBytes(Path.of(name))));
            } catch (NoSuchFileException e) {
                problems.put(name, "no such file or directory");
            } catch (AccessDeniedException e) {
                problems.put(name, "permission denied");
            } catch (IOException e) {
                problems.put(name, String.valueOf(e.getMessage()));
            }
        }
        return new FileContents(bytes, problems);
    }

    /** Returns the content of a file, or nothing if its name is empty. */
    public byte[] of(String name) throws IOException {
        if (name.isEmpty()) {
            return new byte[0];
        }
        var content = bytes.get(name);
        if (content == null) {
            throw new FileNotFoundException("open " + name + ": " + problems.get(name));
        }
        var copy = new byte[content.remaining()];
        content.duplicate().get(copy);
        return copy;
    }
}
